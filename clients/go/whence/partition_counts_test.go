package whence

import (
	"strconv"
	"testing"
)

func TestPartitionCountsForgetTheOldestTopicAboveTheLimit(t *testing.T) {
	counts := partitionCounts{sorted: map[string][]int32{}}
	for topic := 0; topic <= 10_000; topic++ {
		counts.record(strconv.Itoa(topic), 6)
	}
	for topic, want := range map[string]int32{"0": 3, "1": 6, "10000": 6} {
		if got := counts.including(TopicPartition{Topic: topic, Partition: 2}); got != want {
			t.Errorf("topic %s has %d partitions, want %d", topic, got, want)
		}
	}
}
