// Usage: seek WHENCE_SERVER BOOTSTRAP_SERVER TOPIC TIME
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/segmentio/kafka-go"

	"whence"
)

func main() {
	server, bootstrap, topic, at := os.Args[1], os.Args[2], os.Args[3], must(time.Parse(time.RFC3339, os.Args[4]))
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	client := must(whence.NewClient(whence.Target{Server: server}))
	offsets := must(client.OffsetsForTime(ctx, whence.Query{Topic: topic, Time: at}))
	fmt.Println("offsets:", offsets)
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{bootstrap}, Topic: topic, Partition: 0})
	must(reader, reader.SetOffset(offsets[0]))
	fmt.Println("first record:", must(reader.ReadMessage(ctx)).Offset)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
