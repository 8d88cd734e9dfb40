// The Go side of clients/conformance/scenarios.py, which documents the commands.
package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/IBM/sarama"

	"whence"
)

var (
	windows = map[string]*whence.Window{}
	at      = time.Date(2024, 3, 9, 2, 0, 30, 0, time.UTC)
	ctx     = context.Background()
)

func main() {
	commands := map[string]func(*whence.Client, []string){
		"consume": consume, "records": records, "reset": reset, "failures": failures, "queries": queries,
	}
	commands[os.Args[2]](must(whence.NewClient(whence.Target{Server: os.Args[1]})), os.Args[3:])
}

type handler struct{ seek *whence.SeekOnce }

func (h handler) Setup(session sarama.ConsumerGroupSession) error {
	h.seek.Apply(session)
	count := 0
	for _, partitions := range session.Claims() {
		count += len(partitions)
	}
	fmt.Println("assigned", count)
	return nil
}

func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		session.MarkMessage(message, "")
		session.Commit()
		fmt.Println("record", message.Topic, message.Partition, message.Offset)
	}
	return nil
}

func consume(client *whence.Client, args []string) {
	bootstrap, name, mode, topics := args[0], args[1], args[2], args[3:]
	seek := whence.NewSeekOnce(must(client.StartOffsets(ctx, topics, at)))
	seek.KeepProgress = mode == "keep"
	if mode == "wait" {
		fmt.Println("resolved offsets")
		must(bufio.NewReader(os.Stdin).ReadString('\n'))
	}
	config := sarama.NewConfig()
	config.Consumer.Group.Heartbeat.Interval = 100 * time.Millisecond
	group := must(sarama.NewConsumerGroup([]string{bootstrap}, name, config))
	defer group.Close()
	consuming, stop := context.WithCancel(ctx)
	go func() {
		must(io.ReadAll(os.Stdin))
		stop()
	}()
	for consuming.Err() == nil {
		must(0, group.Consume(consuming, topics, handler{seek}))
	}
}

func records(client *whence.Client, args []string) {
	client = client.Using(whence.Options{Timeout: 2 * time.Minute})
	query := whence.WindowQuery{Topics: args, Start: at, End: at.Add(time.Hour), AllowBounded: true}
	window := must(client.Window(ctx, query))
	_, known := window.Count()
	fmt.Println("bounded", !known && window.Partitions[whence.TopicPartition{Topic: args[0]}].Marks.Bounded)
	first := true
	for record, err := range client.Records(window, whence.Filter{}).All(ctx) {
		fmt.Println("record", must(record, err).Topic, record.Partition, record.Offset)
		if first {
			must(bufio.NewReader(os.Stdin).ReadString('\n'))
		}
		first = false
	}
}

func reset(client *whence.Client, args []string) {
	plan := must(client.PlanReset(ctx, args[1], []string{"orders"}, at))
	relay := must(whence.NewClient(whence.Target{Server: args[0]}))
	fmt.Print("applied")
	for _, offset := range must(relay.ApplyReset(ctx, plan, whence.ApplyOptions{})).Offsets {
		fmt.Print(" ", offset)
	}
	fmt.Println()
}

func failures(client *whence.Client, args []string) {
	group, partition := args[1], whence.TopicPartition{Topic: "orders"}
	commit := func(offset int64, expected *int64) (*whence.Committed, error) {
		guards := whence.Guards{Expected: map[whence.TopicPartition]*int64{partition: expected}}
		return client.Commit(ctx, group, map[whence.TopicPartition]int64{partition: offset}, guards)
	}
	must(commit(5, nil))
	printReason(commit(6, new(int64(4))))
	printReason(client.StartOffsets(ctx, []string{"orders", "missing"}, at))
	printReason(client.Lag(ctx, "missing"))
	plan := must(client.PlanReset(ctx, group, []string{"orders"}, at.Add(24*time.Hour)))
	printReason(client.ApplyReset(ctx, plan, whence.ApplyOptions{}))
	trimmed := must(client.StartOffsets(ctx, []string{"trimmed"}, at))
	fmt.Println("deleted", trimmed[whence.TopicPartition{Topic: "trimmed"}].Marks.DeletedRecords)
	window := must(client.Window(ctx, whence.WindowQuery{Topics: []string{"trimmed"}, Start: at, End: at.Add(time.Hour)}))
	for _, err := range client.Records(window, whence.Filter{Where: map[string]string{"/a": "1"}}).All(ctx) {
		fmt.Println(err)
	}
	unreachable := must(whence.NewClient(whence.Target{Server: args[0], ConnectTimeout: 200 * time.Millisecond}))
	_, err := unreachable.Using(whence.Options{Timeout: 10 * time.Minute}).Lag(ctx, group)
	fmt.Println(err)
}

func queries(client *whence.Client, _ []string) {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan() && lines.Text() != ""; {
		words, options := strings.Fields(lines.Text()), map[string]string{}
		for _, word := range words[1:] {
			name, value, _ := strings.Cut(word, "=")
			options[name] = cmp.Or(value, "true")
		}
		printReason(nil, describe(client, words[:1], options))
	}
}

func describe(client *whence.Client, topics []string, options map[string]string) error {
	client = client.Using(whence.Options{Source: options["source"], ReadCommitted: options["committed"] != ""})
	if options["uncommitted"] != "" {
		client = client.UsingOnly(whence.Options{Source: options["source"]})
	}
	client = client.Using(whence.Options{Timeout: 2 * time.Minute})
	seconds := func(text string) time.Duration { return must(time.ParseDuration(text + "s")) }
	start := at.Add(seconds(cmp.Or(options["from"], "0")))
	if options["start"] != "" {
		offsets, err := client.StartOffsets(ctx, topics, start)
		if first, ok := offsets[whence.TopicPartition{Topic: topics[0]}]; ok {
			printResult(fmt.Sprint("offset=", first.Offset), map[string]bool{"future": first.Marks.FutureTimestamp})
		}
		return err
	}
	query := whence.WindowQuery{Topics: topics, Start: start, End: start.Add(seconds(cmp.Or(options["for"], "10")))}
	if text, ok := options["lateness"]; ok {
		query.MaxLateness = new(seconds(text))
	}
	if text, ok := options["bytes"]; ok {
		query.ScanBytes = new(must(strconv.ParseInt(text, 10, 64)))
	}
	window, err := client.Window(ctx, query)
	if err != nil {
		return err
	}
	if options["saved"] != "" {
		window = cmp.Or(windows[topics[0]], window)
		windows[topics[0]] = window
	}
	filter, count := whence.Filter{Contains: options["contains"]}, 0
	if pointer, ok := options["where"]; ok {
		filter.Where = map[string]string{pointer: "1"}
	}
	found := client.Using(whence.Options{ReadCommitted: options["committed-reader"] != ""}).Records(window, filter)
	for _, err := range found.All(ctx) {
		if err != nil {
			return err
		}
		count++
	}
	_, known := window.Count()
	marks := window.Partitions[whence.TopicPartition{Topic: topics[0]}].Marks
	printResult(fmt.Sprint("records=", count), map[string]bool{
		"bounded": !known, "deleted": window.DeletedRecords(), "open-window": window.OpenTransaction(),
		"untimed": marks.UntimedRecords > 0, "compacted": marks.CompactionCheckAge != nil,
		"open-records": found.OpenTransaction, "as-bytes": found.SearchedAsBytes > 0, "absent": len(found.AbsentFields()) > 0,
	})
	return nil
}

func printResult(result string, marks map[string]bool) {
	for _, name := range slices.Sorted(maps.Keys(marks)) {
		if marks[name] {
			result += " " + name
		}
	}
	fmt.Println("result", result)
}

func printReason(_ any, err error) {
	if call, ok := errors.AsType[*whence.CallError](err); ok {
		fmt.Println("reason", call.Reason)
	} else if commit, ok := errors.AsType[*whence.CommitError](err); ok {
		fmt.Println("reason", commit.Reason)
	} else if lookup, ok := errors.AsType[*whence.LookupError](err); ok {
		fmt.Println("reason", lookup.Reason())
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
