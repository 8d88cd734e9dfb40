package whence

import (
	"slices"
	"sync"
)

// seenCounts has the partition counts that this process has seen in lookups of start offsets. SeekOnce needs them to
// distinguish an added partition from one that the program left out. They cannot be part of StartOffsets, which
// programs copy and construct themselves.
var seenCounts = partitionCounts{sorted: map[string][]int32{}}

const maxCountedTopics = 10_000

type partitionCounts struct {
	mutex  sync.Mutex
	sorted map[string][]int32
	topics []string // The keys of sorted, oldest first.
}

func (p *partitionCounts) record(topic string, count int32) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.sorted[topic] == nil {
		p.topics = append(p.topics, topic)
	}
	if len(p.topics) > maxCountedTopics {
		delete(p.sorted, p.topics[0])
		p.topics = p.topics[1:]
	}
	if index, found := slices.BinarySearch(p.sorted[topic], count); !found {
		p.sorted[topic] = slices.Insert(p.sorted[topic], index, count)
	}
}

// including returns the smallest count that includes a partition, so that a later lookup or another cluster never hides
// an added one. Without such a count, the partition is taken to be the last.
func (p *partitionCounts) including(partition TopicPartition) int32 {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, count := range p.sorted[partition.Topic] {
		if count > partition.Partition {
			return count
		}
	}
	return partition.Partition + 1
}
