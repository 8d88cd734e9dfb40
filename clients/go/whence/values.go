package whence

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "whence/whencev1"
)

// TopicPartition names a partition.
type TopicPartition struct {
	Topic     string
	Partition int32
}

func (p TopicPartition) String() string { return fmt.Sprintf("%s-%d", p.Topic, p.Partition) }

// Marks are the ways in which a result may differ from a scan of all records ever written.
type Marks struct {
	// DeletedRecords means that deleted records could have changed the result.
	DeletedRecords bool
	// UntimedRecords counts the partition's records that have no timestamp or usable event time, and so match no time.
	UntimedRecords int64
	// Bounded means that the scan stopped early, so late records may lie outside the offsets.
	Bounded bool
	// Staleness is the time since the server's replica was last known to be complete.
	Staleness *time.Duration
	// CompactionCheckAge is how long ago the server last checked a compacted topic for removed records.
	CompactionCheckAge *time.Duration
	// OpenTransaction means that an open transaction may hold back records of a read-committed window.
	OpenTransaction bool
	// FutureTimestamp means that the record at a start offset is dated in the future, so older records may follow it.
	FutureTimestamp bool
}

// marked is a TimestampAnswer or a WindowAnswer.
type marked interface {
	GetStartCut() bool
	GetUntimedCount() int64
	GetBounded() *pb.BoundedResult
}

func marksOf(answer marked, stalenessMs, compactionCheckAgeMs *int64) Marks {
	return Marks{
		DeletedRecords: answer.GetStartCut(), UntimedRecords: answer.GetUntimedCount(), Bounded: answer.GetBounded() != nil,
		Staleness: durationOf(stalenessMs), CompactionCheckAge: durationOf(compactionCheckAgeMs),
	}
}

// EnumName returns a protobuf enum value's name without its prefix, or its number if it is newer than this library.
func EnumName(value protoreflect.Enum) string {
	values := value.Descriptor().Values()
	prefix := strings.TrimSuffix(string(values.ByNumber(0).Name()), "UNSPECIFIED")
	if known := values.ByNumber(value.Number()); known != nil {
		return strings.TrimPrefix(string(known.Name()), prefix)
	}
	return strconv.Itoa(int(value.Number()))
}

func point(at time.Time) *pb.TimePoint {
	return &pb.TimePoint{Form: &pb.TimePoint_Timestamp{Timestamp: timestamppb.New(at)}}
}

// timeOf returns the zero time for an unset field.
func timeOf(ms *int64) time.Time {
	if ms == nil {
		return time.Time{}
	}
	return time.UnixMilli(*ms).UTC()
}

func recordTime(record *pb.RecordInfo) time.Time {
	if record == nil {
		return time.Time{}
	}
	return timeOf(record.TimestampMs)
}

func durationOf(ms *int64) *time.Duration {
	if ms == nil {
		return nil
	}
	return new(time.Duration(min(*ms, math.MaxInt64/int64(time.Millisecond))) * time.Millisecond)
}
