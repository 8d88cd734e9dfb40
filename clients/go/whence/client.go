// Package whence is a client for Whence, which maps timestamps to Kafka offsets.
package whence

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"

	pb "whence/whencev1"
)

// Client is a connection to Whence, with the stubs of all services. It is safe for concurrent use.
//
// A method returns a [*CallError] if its call fails, and a [*LookupError] if a topic, partition or group does.
type Client struct {
	Resolver pb.ResolverServiceClient
	Logs     pb.LogServiceClient
	Groups   pb.GroupOffsetsServiceClient
	Export   pb.ExportServiceClient
	conn     *grpc.ClientConn
	target   Target
	// connected is shared by the clients that Using returns.
	connected *atomic.Bool
	options   Options
}

// Options apply to all methods except OffsetsForTime.
type Options struct {
	// Source may be empty if the server has only one source.
	Source        string
	ReadCommitted bool
	// Timeout limits each call, and how long Records retries. The default is 30 seconds.
	Timeout time.Duration
	// AcceptStaleness lets StartOffsets, Window and Lag skip the check for newer records in partitions whose replica
	// was in sync that recently. Zero keeps the server's default checks.
	AcceptStaleness time.Duration
}

// Using returns a client that shares this connection. An option with a zero value keeps this client's setting;
// [Client.UsingOnly] resets it.
func (c *Client) Using(options Options) *Client {
	return c.UsingOnly(Options{
		Source:          cmp.Or(options.Source, c.options.Source),
		ReadCommitted:   options.ReadCommitted || c.options.ReadCommitted,
		Timeout:         cmp.Or(options.Timeout, c.options.Timeout),
		AcceptStaleness: cmp.Or(options.AcceptStaleness, c.options.AcceptStaleness),
	})
}

// UsingOnly returns a client that shares this connection. An option with a zero value has its default.
func (c *Client) UsingOnly(options Options) *Client {
	client := *c
	client.options = options
	return &client
}

func (c *Client) timeout() time.Duration { return cmp.Or(c.options.Timeout, 30*time.Second) }

func (c *Client) acceptStalenessMs() *int64 {
	if c.options.AcceptStaleness == 0 {
		return nil
	}
	return new(c.options.AcceptStaleness.Milliseconds())
}

func (c *Client) isolation() pb.IsolationLevel {
	if c.options.ReadCommitted {
		return pb.IsolationLevel_ISOLATION_LEVEL_READ_COMMITTED
	}
	return pb.IsolationLevel_ISOLATION_LEVEL_READ_UNCOMMITTED
}

// call sends a request that is safe to repeat, and repeats it on the failures that shouldRetry selects.
func call[Q, A any](
	ctx context.Context, c *Client, shouldRetry func(Failure) bool,
	method func(context.Context, Q, ...grpc.CallOption) (A, error), request Q,
) (response A, err error) {
	err = c.send(ctx, func(ctx context.Context) error {
		response, err = repeat(ctx, shouldRetry, func(ctx context.Context) (A, error) {
			return method(ctx, request, grpc.WaitForReady(true))
		})
		return err
	})
	return response, err
}

func (c *Client) send(ctx context.Context, send func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, c.timeout())
	defer cancel()
	err := c.connect(ctx)
	if err == nil {
		err = send(ctx)
	}
	return c.callError(err)
}

func (c *Client) callError(err error) error {
	if err == nil {
		return nil
	}
	return &CallError{c.target.Server, FailureOf(err), err}
}

// connect waits briefly for the first connection, so that a wrong address fails before the call's timeout.
func (c *Client) connect(ctx context.Context) error {
	if c.conn == nil || c.connected.Load() {
		return nil
	}
	wait, cancel := context.WithTimeout(ctx, cmp.Or(c.target.ConnectTimeout, 5*time.Second))
	defer cancel()
	c.conn.Connect()
	for state := c.conn.GetState(); state != connectivity.Ready; state = c.conn.GetState() {
		if state == connectivity.Shutdown || !c.conn.WaitForStateChange(wait, state) {
			// Only a failed call reveals why the connection cannot be established. This one does not wait for it.
			probe, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			_, err := pb.NewClusterServiceClient(c.conn).ListNodes(probe, &pb.ListNodesRequest{})
			if err != nil && FailureOf(err).Reason == "" {
				return err
			}
			break
		}
	}
	c.connected.Store(true)
	return nil
}

// NewClient returns a client that connects on its first call.
func NewClient(target Target) (*Client, error) {
	conn, err := target.Open()
	if err != nil {
		return nil, err
	}
	return &Client{
		Resolver:  pb.NewResolverServiceClient(conn),
		Logs:      pb.NewLogServiceClient(conn),
		Groups:    pb.NewGroupOffsetsServiceClient(conn),
		Export:    pb.NewExportServiceClient(conn),
		conn:      conn,
		target:    target,
		connected: new(atomic.Bool),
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

// LookupError reports a topic, partition or group with no usable result. Detail is nil if no record has a timestamp.
type LookupError struct {
	Where  string
	Detail *pb.PartitionError
}

func (e *LookupError) Error() string {
	return e.Where + ": " + cmp.Or(e.Detail.GetMessage(), "no record has a timestamp")
}

// Reason returns the server's error reason, such as UNKNOWN_TOPIC, or NO_TIMESTAMP.
func (e *LookupError) Reason() string {
	if e.Detail == nil {
		return "NO_TIMESTAMP"
	}
	return EnumName(e.Detail.Reason)
}

// OffsetsForTime returns each partition's first offset at or after the time, or its end offset if there is none.
// It waits for an unreachable server until ctx ends. Unlike StartOffsets, it does not report deleted records.
func (c *Client) OffsetsForTime(ctx context.Context, query Query) (map[int32]int64, error) {
	position := &pb.Position{Kind: &pb.Position_AtOrAfter{AtOrAfter: point(query.Time)}}
	request := &pb.ResolveTimestampRequest{
		Source:         query.Source,
		IsolationLevel: query.Isolation,
		Columnar:       true,
		Queries:        []*pb.TimestampQuery{{Topic: query.Topic, Position: position}},
	}
	response, err := c.Resolver.ResolveTimestamp(ctx, request)
	if err == nil && mayBeNew(response.Results[0]) {
		request.MaxStalenessMs = new(int64(maxPartitionListAgeMs))
		response, err = c.Resolver.ResolveTimestamp(ctx, request)
	}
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
		if offsets[answer.Partition], err = startOffset(TopicPartition{query.Topic, answer.Partition}, answer); err != nil {
			return nil, err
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
