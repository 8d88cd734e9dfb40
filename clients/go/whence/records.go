package whence

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"time"

	pb "whence/whencev1"
)

// Filter selects records. A record must pass all fields that are set.
type Filter struct {
	Key      []byte
	Contains string
	// Where maps JSON Pointers to values.
	Where map[string]string
	// Headers maps names to values. A nil value matches any.
	Headers map[string][]byte
	// Decode turns keys and values that have a schema into JSON, which the filters then search.
	Decode bool
}

// Header is a record header.
type Header struct {
	Key   string
	Value []byte
}

// Record is a record of a window. A time that it lacks is zero, and a null key or value is nil.
type Record struct {
	Topic                    string
	Partition                int32
	Offset                   int64
	Time, EventTime          time.Time
	Key, Value               []byte
	Headers                  []Header
	DecodedKey, DecodedValue json.RawMessage
	// DecodeError is why the key or value could not be decoded.
	DecodeError string
}

// Records reads the records of a window. It is not safe for concurrent use.
type Records struct {
	// The counts explain a short or empty result: the records that were examined, and those that were omitted because
	// they could not be decoded, are not JSON for a Where filter, or have no event time. Any of those three ends
	// the iteration with ErrRecordsOmitted.
	Examined, Undecodable, NotJSON, WithoutEventTime int64
	// SearchedAsBytes counts the records with a schema ID that did not match, but might with Decode.
	SearchedAsBytes int64
	// OpenTransaction means that an open transaction may hold back records.
	OpenTransaction bool

	client      *Client
	window      *Window
	filter      Filter
	fieldCounts map[string]int64
}

// AbsentFields returns the Where pointers that none of the JSON values tested so far has.
func (r *Records) AbsentFields() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.fieldCounts)), func(pointer string) bool {
		return r.fieldCounts[pointer] > 0
	})
}

// Records returns a reader of the window's records that pass the filter. A bounded window without MaxLateness is read
// to the log end. It reads committed if the window or this client does.
func (c *Client) Records(window *Window, filter Filter) *Records {
	return &Records{client: c, window: window, filter: filter}
}

// All yields each partition's records in offset order, exactly once, and ends after the first error. After a lost
// connection, it retries for the client's timeout and continues where it stopped.
func (r *Records) All(ctx context.Context) iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		r.Examined, r.Undecodable, r.NotJSON, r.WithoutEventTime = 0, 0, 0, 0
		r.SearchedAsBytes, r.OpenTransaction, r.fieldCounts = 0, r.window.OpenTransaction(), map[string]int64{}
		request := r.request()
		if err := r.addRanges(ctx, request); err != nil {
			yield(Record{}, err)
			return
		}
		var deadline time.Time
		for attempt := 1; ; attempt++ {
			request.Ranges = slices.DeleteFunc(slices.Clone(request.Ranges), func(each *pb.ExportRange) bool {
				return each.StartOffset >= each.EndOffset
			})
			var progressed bool
			err := io.EOF
			if len(request.Ranges) > 0 {
				progressed, err = r.stream(ctx, request, yield)
			}
			if errors.Is(err, io.EOF) && r.NotJSON+r.Undecodable+r.WithoutEventTime > 0 {
				yield(Record{}, fmt.Errorf(
					"%w: %d are not JSON (Avro and Protobuf need Decode), %d could not be decoded, and %d have no event time",
					ErrRecordsOmitted, r.NotJSON, r.Undecodable, r.WithoutEventTime))
			}
			if err == nil || errors.Is(err, io.EOF) {
				return
			}
			if errors.Is(err, ErrServerTooOld) {
				yield(Record{}, err)
				return
			}
			if progressed || attempt == 1 {
				attempt, deadline = 1, time.Now().Add(r.client.timeout())
			}
			wait, cancel := context.WithDeadline(ctx, deadline)
			retry := WaitToRetry(wait, FailureOf(err), attempt)
			cancel()
			if !retry {
				yield(Record{}, r.client.callError(err))
				return
			}
		}
	}
}

// stream makes one call, and advances the request's ranges past the records that it yields. The error is io.EOF
// at the end of the ranges, and nil if the caller stopped early.
func (r *Records) stream(
	ctx context.Context, request *pb.ExportRecordsRequest, yield func(Record, error) bool,
) (progressed bool, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := r.client.Export.ExportRecords(ctx, request)
	if err != nil {
		return false, err
	}
	for ; ; progressed = true {
		response, err := stream.Recv()
		if err != nil {
			return progressed, err
		}
		if request.Decode && !response.Decoded || len(request.Headers) > 0 && !response.HeadersFiltered ||
			len(request.Where) > 0 && response.Counts == nil {
			return false, ErrServerTooOld
		}
		r.Examined += response.Counts.GetExamined()
		r.NotJSON += response.Counts.GetNotJson()
		r.SearchedAsBytes += response.Counts.GetSearchedAsBytes()
		if response.Counts.GetJson() > 0 {
			for i, count := range response.Counts.WithField {
				r.fieldCounts[request.Where[i].Pointer] += count
			}
		}
		r.Undecodable += response.UndecodableOmittedCount
		r.WithoutEventTime += response.WithoutEventTimeCount
		for _, chunk := range response.Chunks {
			remaining := request.Ranges[chunk.RangeIndex]
			for _, record := range chunk.Records {
				if !yield(recordOf(TopicPartition{remaining.Topic, remaining.Partition}, record), nil) {
					return true, nil
				}
			}
			remaining.StartOffset, remaining.LastLeaderEpoch = chunk.NextOffset, chunk.LastLeaderEpoch
		}
	}
}

func (r *Records) request() *pb.ExportRecordsRequest {
	request := &pb.ExportRecordsRequest{
		Source: r.window.source, IsolationLevel: r.window.isolation,
		FromMs: new(r.window.Start.UnixMilli()), ToMs: new(r.window.End.UnixMilli()),
		Key: r.filter.Key, Decode: r.filter.Decode,
	}
	if r.filter.Contains != "" {
		request.Contains = []byte(r.filter.Contains)
	}
	for pointer, value := range r.filter.Where {
		request.Where = append(request.Where, &pb.FieldFilter{Pointer: pointer, Value: value})
	}
	for key, value := range r.filter.Headers {
		request.Headers = append(request.Headers, &pb.RecordHeader{Key: key, Value: value})
	}
	if r.client.options.ReadCommitted {
		request.IsolationLevel = r.client.isolation()
	}
	return request
}

// limits looks up each partition's readable end and its first record past the maximum lateness.
func (r *Records) limits(
	ctx context.Context, isolation pb.IsolationLevel,
) (map[TopicPartition]*pb.TimestampAnswer, error) {
	position := &pb.Position{Kind: &pb.Position_Latest{Latest: &pb.LatestPosition{}}}
	if ms := r.window.maxLatenessMs; ms != nil {
		horizon := &pb.TimePoint_EpochMs{EpochMs: r.window.End.UnixMilli() + *ms}
		position.Kind = &pb.Position_AtOrAfter{AtOrAfter: &pb.TimePoint{Form: horizon}}
	}
	request := &pb.ResolveTimestampRequest{
		Source: r.window.source, IsolationLevel: isolation,
		AllowUnusualTime: true, NoIndex: true, AcceptStalenessMs: new(int64(0)),
	}
	for topic := range r.window.topicIDs {
		request.Queries = append(request.Queries, &pb.TimestampQuery{Topic: topic, Position: position})
	}
	response, err := call(ctx, r.client, Failure.Overloaded, r.client.Resolver.ResolveTimestamp, request)
	limits := map[TopicPartition]*pb.TimestampAnswer{}
	for _, result := range response.GetResults() {
		for _, answer := range result.Answers {
			limits[TopicPartition{result.Topic, answer.Partition}] = answer
		}
	}
	return limits, err
}

func (r *Records) addRanges(ctx context.Context, request *pb.ExportRecordsRequest) (err error) {
	var limits, uncommitted map[TopicPartition]*pb.TimestampAnswer
	isStricter := request.IsolationLevel != r.window.isolation
	if isStricter || r.window.maxLatenessMs != nil {
		limits, err = r.limits(ctx, request.IsolationLevel)
	}
	if isStricter && err == nil {
		uncommitted, err = r.limits(ctx, r.window.isolation)
	}
	if err != nil {
		return err
	}
	for partition, found := range r.window.Partitions {
		limit := limits[partition]
		start, end := found.StartOffset, found.EndOffset
		// Read the offsets that a bounded window did not search too, up to its maximum lateness.
		if rest := found.unsearched; rest != nil {
			if start == end || rest.StartOffset < start {
				start = rest.StartOffset
			}
			restEnd := rest.EndOffset
			if limit.GetRecord() != nil {
				restEnd = min(restEnd, limit.GetOffset())
			}
			end = max(end, restEnd)
		}
		logEnd := uncommitted[partition].GetBounds().GetEndOffset()
		// If the log itself is shorter, it was truncated or recreated, which the export reports.
		if limit.GetBounds() != nil && max(start, limit.Bounds.EndOffset) < end && end <= logEnd {
			end, r.OpenTransaction = limit.Bounds.EndOffset, true
		}
		request.Ranges = append(request.Ranges, &pb.ExportRange{
			Topic: partition.Topic, TopicId: r.window.topicIDs[partition.Topic], Partition: partition.Partition,
			StartOffset: start, EndOffset: end,
		})
	}
	return nil
}

func recordOf(partition TopicPartition, read *pb.ReadRecord) Record {
	record := Record{
		Topic: partition.Topic, Partition: partition.Partition, Offset: read.Info.GetOffset(),
		Time: recordTime(read.Info), EventTime: timeOf(read.EventTimeMs), Key: read.Key, Value: read.Value,
		DecodedKey: decodedJSON(read.DecodedKey), DecodedValue: decodedJSON(read.DecodedValue),
		DecodeError: cmp.Or(read.DecodedValue.GetError(), read.DecodedKey.GetError()),
	}
	for _, header := range read.Headers {
		record.Headers = append(record.Headers, Header{header.Key, header.Value})
	}
	return record
}

func decodedJSON(data *pb.DecodedData) json.RawMessage {
	if data.GetJson() == "" {
		return nil
	}
	return json.RawMessage(data.Json)
}
