package whence

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	pb "whence/whencev1"
)

// Guards change the checks of a commit. By default, an offset below the committed one is rejected.
type Guards struct {
	AllowRewind bool
	// Expected has the offsets that must be committed now. A nil offset requires that there is none.
	Expected map[TopicPartition]*int64
}

// Committed has the offsets that a commit or reset stored. Warnings name guarantees that the source cannot provide.
type Committed struct {
	Offsets  map[TopicPartition]int64
	Warnings []string
}

// Commit commits all of the next offsets to read, or returns a [*CommitError]. The group must not be running.
func (c *Client) Commit(
	ctx context.Context, group string, offsets map[TopicPartition]int64, guards Guards,
) (*Committed, error) {
	for partition := range guards.Expected {
		if _, ok := offsets[partition]; !ok {
			return nil, fmt.Errorf("%s is expected, but has no offset to commit", partition)
		}
	}
	request := &pb.CommitOffsetRequest{Source: c.options.Source, Group: group, Atomic: true, RequestId: rand.Text()}
	for partition, offset := range offsets {
		expected, guarded := guards.Expected[partition]
		request.Entries = append(request.Entries, &pb.CommitEntry{
			Topic: partition.Topic, Partition: partition.Partition, NextOffset: &offset, AllowRewind: guards.AllowRewind,
			ExpectedOffset: expected, ExpectNoOffset: guarded && expected == nil,
		})
	}
	var response *pb.CommitOffsetResponse
	var appliedEarlier bool
	if err := c.send(ctx, func(ctx context.Context) (err error) {
		response, appliedEarlier, err = SendCommit(ctx, c.Groups, request)
		return err
	}); err != nil {
		return nil, err
	}
	failure := &CommitError{Errors: map[TopicPartition]*pb.PartitionError{}}
	for _, result := range response.Results {
		if partition := (TopicPartition{result.Topic, result.Partition}); result.Error != nil {
			if len(failure.Errors) == 0 {
				failure.first, failure.Reason = partition, EnumName(result.Error.Reason)
			}
			failure.Errors[partition] = result.Error
		}
	}
	if len(failure.Errors) > 0 && !appliedEarlier {
		return nil, failure
	}
	return &Committed{offsets, response.Warnings}, nil
}

// PlannedOffset is the plan for one partition. An offset is nil if there is none.
type PlannedOffset struct {
	Before, After *int64
	// Fallback means that the partition has no record at or after the time, so After is only the nearest position.
	Fallback bool
	Reason   string
	Warnings []string
}

// ResetPlan is a reset that has not been applied. The group's running Members must stop first.
type ResetPlan struct {
	ID, Group  string
	Expires    time.Time
	Members    int
	Partitions map[TopicPartition]PlannedOffset
	Warnings   []string
	source     string
}

// PlanReset plans to move a group to a time, and changes nothing.
func (c *Client) PlanReset(ctx context.Context, group string, topics []string, at time.Time) (*ResetPlan, error) {
	if len(topics) == 0 {
		return nil, errors.New("name at least one topic")
	}
	request := &pb.PlanResetRequest{
		Source: c.options.Source, Group: group, IsolationLevel: c.isolation(),
		Target: &pb.ResetTarget{Kind: &pb.ResetTarget_AtOrAfter{AtOrAfter: point(at)}},
	}
	for _, topic := range topics {
		request.Topics = append(request.Topics, &pb.TopicPartitions{Topic: topic})
	}
	response, err := call(ctx, c, Failure.Retriable, c.Groups.PlanReset, request)
	if err != nil {
		return nil, err
	}
	partitions := map[TopicPartition]PlannedOffset{}
	for _, each := range response.Partitions {
		partition := TopicPartition{each.Topic, each.Partition}
		if each.Error != nil {
			return nil, &LookupError{partition.String(), each.Error}
		}
		fallback := each.Outcome == pb.PlanOutcome_PLAN_OUTCOME_FALLBACK
		partitions[partition] = PlannedOffset{each.OffsetBefore, each.PlannedOffset, fallback, each.Reason, each.Warnings}
	}
	expires := timeOf(&response.ExpiresAtMs)
	return &ResetPlan{
		response.PlanId, group, expires, len(response.Members), partitions, response.Warnings, response.Source,
	}, nil
}

// ApplyOptions change how a plan is applied.
type ApplyOptions struct {
	// AcceptFallbacks commits the fallback offsets. Without it, a plan that has one is rejected.
	AcceptFallbacks bool
}

// ApplyReset applies exactly this plan, at most once. It fails if the group is running or has committed since.
func (c *Client) ApplyReset(ctx context.Context, plan *ResetPlan, options ApplyOptions) (*Committed, error) {
	request := &pb.ApplyResetRequest{Source: plan.source, PlanId: plan.ID}
	if options.AcceptFallbacks {
		request.Fallbacks = pb.FallbackChoice_FALLBACK_CHOICE_ACCEPT
	}
	response, err := call(ctx, c, Failure.Retriable, c.Groups.ApplyReset, request)
	if err != nil {
		return nil, err
	}
	offsets := map[TopicPartition]int64{}
	for _, each := range response.Partitions {
		offsets[TopicPartition{each.Topic, each.Partition}] = each.OffsetAfter
	}
	return &Committed{offsets, response.Warnings}, nil
}
