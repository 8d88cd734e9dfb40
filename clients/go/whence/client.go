// Package whence is a client for Whence, which maps timestamps to Kafka offsets.
package whence

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "whence/whencev1"
)

// Client has the stubs of all services. It is safe for concurrent use.
type Client struct {
	Resolver pb.ResolverServiceClient
	Logs     pb.LogServiceClient
	Groups   pb.GroupOffsetsServiceClient
	Export   pb.ExportServiceClient
	conn     *grpc.ClientConn
}

// NewClient returns a client that connects on its first call.
func NewClient(target Target) (*Client, error) {
	conn, err := target.Open()
	if err != nil {
		return nil, err
	}
	return &Client{
		Resolver: pb.NewResolverServiceClient(conn),
		Logs:     pb.NewLogServiceClient(conn),
		Groups:   pb.NewGroupOffsetsServiceClient(conn),
		Export:   pb.NewExportServiceClient(conn),
		conn:     conn,
	}, nil
}

// Close cancels pending calls and closes the connection.
func (c *Client) Close() error { return c.conn.Close() }

// Query selects a time in all partitions of a topic. Source and Isolation are optional.
type Query struct {
	Source, Topic string
	Time          time.Time
	Isolation     pb.IsolationLevel
}

// LookupError reports a topic or partition with no usable offset. Detail is nil if no record has a timestamp.
type LookupError struct {
	Where  string
	Detail *pb.PartitionError
}

func (e *LookupError) Error() string {
	return e.Where + ": " + cmp.Or(e.Detail.GetMessage(), "no record has a timestamp")
}

// OffsetsForTime returns each partition's first offset at or after the time, or its end offset if there is none.
// It waits for an unreachable server until ctx ends.
func (c *Client) OffsetsForTime(ctx context.Context, query Query) (map[int32]int64, error) {
	point := &pb.TimePoint{Form: &pb.TimePoint_Timestamp{Timestamp: timestamppb.New(query.Time)}}
	position := &pb.Position{Kind: &pb.Position_AtOrAfter{AtOrAfter: point}}
	response, err := c.Resolver.ResolveTimestamp(ctx, &pb.ResolveTimestampRequest{
		Source:         query.Source,
		IsolationLevel: query.Isolation,
		Columnar:       true,
		Queries:        []*pb.TimestampQuery{{Topic: query.Topic, Position: position}},
	})
	if err != nil {
		return nil, err
	}
	result := response.Results[0]
	if result.Error != nil {
		return nil, &LookupError{query.Topic, result.Error}
	}
	if result.Columns != nil {
		return startOffsets(query.Topic, result.Columns)
	}
	// Older servers ignore Columnar.
	offsets := map[int32]int64{}
	for _, answer := range result.Answers {
		switch answer.Outcome {
		case pb.Outcome_OUTCOME_FOUND:
			offsets[answer.Partition] = answer.GetOffset()
		case pb.Outcome_OUTCOME_AFTER_END, pb.Outcome_OUTCOME_EMPTY:
			offsets[answer.Partition] = answer.Bounds.EndOffset
		default:
			return nil, &LookupError{fmt.Sprintf("%s-%d", query.Topic, answer.Partition), answer.Error}
		}
	}
	return offsets, nil
}

func startOffsets(topic string, columns *pb.TimestampColumns) (map[int32]int64, error) {
	offsets := make(map[int32]int64, len(columns.Partition))
	for i, partition := range columns.Partition {
		switch columns.Outcome[i] {
		case pb.Outcome_OUTCOME_FOUND:
			offsets[partition] = columns.Offset[i]
		case pb.Outcome_OUTCOME_AFTER_END, pb.Outcome_OUTCOME_EMPTY:
			offsets[partition] = columns.EndOffset[i]
		case pb.Outcome_OUTCOME_FAILED:
			return nil, &LookupError{fmt.Sprintf("%s-%d", topic, partition), columns.Errors[0].Error}
		default:
			return nil, &LookupError{fmt.Sprintf("%s-%d", topic, partition), nil}
		}
	}
	return offsets, nil
}
