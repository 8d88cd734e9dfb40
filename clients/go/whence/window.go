package whence

import (
	"context"
	"time"

	pb "whence/whencev1"
)

// WindowQuery selects the records of topics with a time in [Start, End).
type WindowQuery struct {
	Topics     []string
	Start, End time.Time
	// AllowBounded marks a window that exceeds the server's scan budget as bounded, instead of failing.
	AllowBounded bool
	// MaxLateness ends the search for late records that far past End, also in Records. It implies AllowBounded.
	MaxLateness *time.Duration
	// ScanBytes replaces the server's scan budget.
	ScanBytes *int64
}

// WindowRange has the offsets [StartOffset, EndOffset) of a partition's records in a window. They are equal if it has
// none.
type WindowRange struct {
	StartOffset, EndOffset int64
	// Count is the number of records in the window, or nil if the range is bounded. The range can hold other records
	// too, if timestamps are out of order.
	Count      *int64
	Marks      Marks
	unsearched *pb.OffsetRange
}

// Window has the offsets and counts of the records with a time in [Start, End).
type Window struct {
	Start, End    time.Time
	Partitions    map[TopicPartition]WindowRange
	topicIDs      map[string]string
	source        string
	isolation     pb.IsolationLevel
	maxLatenessMs *int64
}

// Count returns the number of records in all partitions. It is unknown if a range is bounded.
func (w *Window) Count() (count int64, known bool) {
	for _, each := range w.Partitions {
		if each.Count == nil {
			return 0, false
		}
		count += *each.Count
	}
	return count, true
}

// DeletedRecords reports whether deleted records could have been in the window.
func (w *Window) DeletedRecords() bool {
	for _, each := range w.Partitions {
		if each.Marks.DeletedRecords {
			return true
		}
	}
	return false
}

// OpenTransaction reports whether an open transaction may hold back records of the window.
func (w *Window) OpenTransaction() bool {
	for _, each := range w.Partitions {
		if each.Marks.OpenTransaction {
			return true
		}
	}
	return false
}

// Window returns the offsets and counts of a time window.
func (c *Client) Window(ctx context.Context, query WindowQuery) (*Window, error) {
	window := &Window{
		Partitions: map[TopicPartition]WindowRange{}, topicIDs: map[string]string{},
		source: c.options.Source, isolation: c.isolation(),
	}
	if query.MaxLateness != nil {
		window.maxLatenessMs = new(query.MaxLateness.Milliseconds())
	}
	request := &pb.ResolveWindowRequest{
		Source: c.options.Source, IsolationLevel: c.isolation(), MaxLatenessMs: window.maxLatenessMs,
		Scan:              &pb.ScanOptions{AllowBounded: query.AllowBounded, MaxBytes: query.ScanBytes},
		AcceptStalenessMs: c.acceptStalenessMs(),
		// Includes partitions that were just added.
		MaxStalenessMs: new(c.options.AcceptStaleness.Milliseconds()),
	}
	for _, topic := range query.Topics {
		// Read before the offsets, so that Records detects a topic that is recreated at any later time.
		describe := &pb.DescribeTopicRequest{Source: c.options.Source, Topic: topic, Partitions: []int32{0}}
		description, err := call(ctx, c, Failure.Overloaded, c.Logs.DescribeTopic, describe)
		if err != nil {
			return nil, err
		}
		window.topicIDs[topic] = description.Topic.GetTopicId()
		request.Queries = append(request.Queries, &pb.WindowQuery{Topic: topic, From: point(query.Start), To: point(query.End)})
	}
	response, err := call(ctx, c, Failure.Overloaded, c.Resolver.ResolveWindow, request)
	if err != nil {
		return nil, err
	}
	for _, result := range response.Results {
		if result.Error != nil {
			return nil, &LookupError{result.Topic, result.Error}
		}
		window.Start, window.End = timeOf(&result.FromMs), timeOf(&result.ToMs)
		for _, answer := range result.Answers {
			partition := TopicPartition{result.Topic, answer.Partition}
			if answer.Error != nil {
				return nil, &LookupError{partition.String(), answer.Error}
			}
			window.Partitions[partition] = windowRange(answer)
		}
	}
	return window, nil
}

func windowRange(answer *pb.WindowAnswer) WindowRange {
	found := WindowRange{
		StartOffset: answer.Range.GetStartOffset(),
		EndOffset:   answer.Range.GetEndOffset(),
		Marks:       marksOf(answer, answer.StalenessMs, answer.CompactionCheckAgeMs),
		unsearched:  answer.Bounded.GetUnsearched(),
	}
	found.Marks.OpenTransaction = answer.OpenTransaction
	if answer.Bounded == nil {
		found.Count = new(answer.RecordCount - answer.OutsideCount)
	}
	return found
}
