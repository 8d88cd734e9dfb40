package whence

import (
	"context"
	"slices"
	"sync"
	"time"

	pb "whence/whencev1"
)

// maxPartitionListAgeMs is the age beyond which a result may lack partitions that were added since.
const maxPartitionListAgeMs = 5000

// StartOffset is the first offset at or after a time. Without such a record, it is the end offset and Time is zero.
type StartOffset struct {
	Offset int64
	Time   time.Time
	Marks  Marks
}

// StartOffsets has a StartOffset for each partition.
type StartOffsets map[TopicPartition]StartOffset

// Offsets returns the offsets in the form that Commit takes.
func (s StartOffsets) Offsets() map[TopicPartition]int64 {
	offsets := make(map[TopicPartition]int64, len(s))
	for partition, start := range s {
		offsets[partition] = start.Offset
	}
	return offsets
}

// StartOffsets returns where a consumer starts in each partition to read everything from the time on.
func (c *Client) StartOffsets(ctx context.Context, topics []string, at time.Time) (StartOffsets, error) {
	request := &pb.ResolveTimestampRequest{
		Source: c.options.Source, IsolationLevel: c.isolation(), AcceptStalenessMs: c.acceptStalenessMs(),
	}
	position := &pb.Position{Kind: &pb.Position_AtOrAfter{AtOrAfter: point(at)}}
	for _, topic := range topics {
		request.Queries = append(request.Queries, &pb.TimestampQuery{Topic: topic, Position: position})
	}
	response, err := call(ctx, c, Failure.Overloaded, c.Resolver.ResolveTimestamp, request)
	if slices.ContainsFunc(response.GetResults(), func(result *pb.TimestampQueryResult) bool {
		return result.GetPartitionListAgeMs() > maxPartitionListAgeMs || mayBeNew(result)
	}) {
		request.MaxStalenessMs = new(int64(maxPartitionListAgeMs))
		response, err = call(ctx, c, Failure.Overloaded, c.Resolver.ResolveTimestamp, request)
	}
	if err != nil {
		return nil, err
	}
	offsets := StartOffsets{}
	for _, result := range response.Results {
		if result.Error != nil {
			return nil, &LookupError{result.Topic, result.Error}
		}
		seenCounts.record(result.Topic, int32(len(result.Answers)))
		for _, answer := range result.Answers {
			partition := TopicPartition{result.Topic, answer.Partition}
			offset, err := startOffset(partition, answer)
			if err != nil {
				return nil, err
			}
			marks := marksOf(answer, answer.StalenessMs, answer.CompactionCheckAgeMs)
			marks.FutureTimestamp = answer.FutureTimestamp
			offsets[partition] = StartOffset{offset, recordTime(answer.Record), marks}
		}
	}
	return offsets, nil
}

// mayBeNew reports an unknown topic. The server looks for it in Kafka only if the request limits staleness.
func mayBeNew(result *pb.TimestampQueryResult) bool {
	return result.Error.GetReason() == pb.ErrorReason_ERROR_REASON_UNKNOWN_TOPIC
}

func startOffset(partition TopicPartition, answer *pb.TimestampAnswer) (int64, error) {
	switch answer.Outcome {
	case pb.Outcome_OUTCOME_FOUND:
		return answer.GetOffset(), nil
	case pb.Outcome_OUTCOME_AFTER_END, pb.Outcome_OUTCOME_EMPTY:
		return answer.Bounds.EndOffset, nil
	default:
		return 0, &LookupError{partition.String(), answer.Error}
	}
}

// Session is the part of Sarama's ConsumerGroupSession that SeekOnce needs.
type Session interface {
	Claims() map[string][]int32
	MarkOffset(topic string, partition int32, offset int64, metadata string)
	ResetOffset(topic string, partition int32, offset int64, metadata string)
	Commit()
}

// SeekOnce moves each partition to its start offset when it is first assigned, and commits that offset, so that a
// rebalance before the first record does not lose it. Consumers in one process share one SeekOnce. A partition that
// was added after the lookup starts at offset 0, unless the group has an offset for it. A partition that the program
// removed from the start offsets is not moved.
//
// It needs an eager rebalance strategy, which is Sarama's default, because a cooperative one calls Setup only once.
// Sarama does not report a failed commit, so a rebalance at that moment can undo a move backward.
type SeekOnce struct {
	// KeepProgress moves a partition only if the group has not committed beyond its start offset. Several instances
	// of a program set it, because processes cannot share a SeekOnce.
	KeepProgress bool
	mutex        sync.Mutex
	offsets      map[TopicPartition]int64
	moved        map[TopicPartition]bool
	counts       map[string]int32
}

// NewSeekOnce returns a hook whose Apply method belongs in the Setup of a Sarama ConsumerGroupHandler.
func NewSeekOnce(offsets StartOffsets) *SeekOnce {
	counts := map[string]int32{}
	for partition := range offsets {
		counts[partition.Topic] = max(counts[partition.Topic], seenCounts.including(partition))
	}
	return &SeekOnce{offsets: offsets.Offsets(), moved: map[TopicPartition]bool{}, counts: counts}
}

// Apply moves the session's partitions that have not been assigned before.
func (s *SeekOnce) Apply(session Session) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for topic, partitions := range session.Claims() {
		for _, partition := range partitions {
			key := TopicPartition{topic, partition}
			if offset, ok := s.offsets[key]; ok {
				// MarkOffset only moves forward, so it is safe to repeat. ResetOffset only moves backward.
				session.MarkOffset(topic, partition, offset, "")
				if !s.KeepProgress && !s.moved[key] {
					session.ResetOffset(topic, partition, offset, "")
				}
				s.moved[key] = true
			} else if count, ok := s.counts[topic]; ok && partition >= count {
				session.MarkOffset(topic, partition, 0, "")
			}
		}
	}
	session.Commit()
}
