// The Go side of clients/conformance/reduced_offsets.py, which documents it.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/IBM/sarama"

	"whence"
)

func main() {
	server, bootstrap, topic := os.Args[1], os.Args[2], os.Args[3]
	ctx, topics, at := context.Background(), []string{topic}, time.Date(2024, 3, 9, 2, 0, 30, 0, time.UTC)
	client := must(whence.NewClient(whence.Target{Server: server}))
	start := must(client.StartOffsets(ctx, topics, at))
	for _, warning := range must(client.PlanReset(ctx, topic, topics, at)).Warnings {
		fmt.Println("warning", warning)
	}
	fmt.Println("resolved", len(start))
	must(bufio.NewReader(os.Stdin).ReadString('\n'))
	fmt.Println("resolved", len(must(client.StartOffsets(ctx, topics, at))))
	first := whence.TopicPartition{Topic: topic}
	seek := whence.NewSeekOnce(whence.StartOffsets{first: start[first]})
	group := must(sarama.NewConsumerGroup([]string{bootstrap}, topic, sarama.NewConfig()))
	for {
		must(0, group.Consume(ctx, topics, handler{seek}))
	}
}

type handler struct{ seek *whence.SeekOnce }

func (h handler) Setup(session sarama.ConsumerGroupSession) error {
	h.seek.Apply(session)
	return nil
}

func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (handler) ConsumeClaim(_ sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		fmt.Println("record", message.Partition, message.Offset)
	}
	return nil
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
