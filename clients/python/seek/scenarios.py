"""The Python side of clients/conformance/scenarios.py, which documents the commands."""

import select
import sys
from datetime import datetime, timedelta, timezone

import whence
from confluent_kafka import Consumer

TIME = datetime(2024, 3, 9, 2, 0, 30, tzinfo=timezone.utc)
windows: dict[str, whence.Window] = {}


def consume(client: whence.Client, bootstrap: str, group: str, mode: str, *topics: str) -> None:
    seek = whence.SeekOnce(client.start_offsets(topics, TIME), keep_progress=mode == "keep")
    if mode == "wait":
        print("resolved offsets")
        sys.stdin.readline()
    settings = {"bootstrap.servers": bootstrap, "group.id": group, "heartbeat.interval.ms": 100}
    # The two protocols need different calls in the hook. The group's name selects one.
    strategy = "cooperative-sticky" if group.endswith("1") else "range"
    with Consumer({**settings, "enable.auto.commit": False, "partition.assignment.strategy": strategy}) as consumer:
        consumer.subscribe(list(topics), on_assign=seek)
        assigned = 0
        while not select.select([sys.stdin], [], [], 0)[0]:
            message = consumer.poll(0.1)
            if len(consumer.assignment()) != assigned:
                assigned = len(consumer.assignment())
                print("assigned", assigned)
            if message is not None:
                consumer.commit(message=message, asynchronous=False)
                print("record", message.topic(), message.partition(), message.offset())


def records(client: whence.Client, topic: str) -> None:
    window = client.using(timeout=120).window(topic, TIME, TIME + timedelta(hours=1), allow_bounded=True)
    print("bounded", window.count is None and all(each.marks.bounded for each in window.partitions.values()))
    for index, record in enumerate(client.using(timeout=120).records(window)):
        print("record", record.topic, record.partition, record.offset)
        if index == 0:
            sys.stdin.readline()


def reset(client: whence.Client, relay: str, group: str) -> None:
    applied = whence.Client(relay).apply_reset(client.plan_reset(group, "orders", TIME))
    print("applied", *applied.offsets.values())


def failures(client: whence.Client, unreachable: str, group: str) -> None:
    partition = whence.TopicPartition("orders", 0)
    client.commit(group, {partition: 5}, expected={partition: None})
    for call in (
        lambda: client.commit(group, {partition: 6}, expected={partition: 4}),
        lambda: client.start_offsets(["orders", "missing"], TIME),
        lambda: client.lag("missing"),
        lambda: client.apply_reset(client.plan_reset(group, "orders", TIME + timedelta(days=1))),
    ):
        try:
            call()
        except (whence.CallFailed, whence.CommitFailed, whence.LookupFailed) as error:
            print("reason", error.reason)
    print("deleted", client.start_offsets("trimmed", TIME)[whence.TopicPartition("trimmed", 0)].marks.deleted_records)
    try:
        list(client.records(client.window("trimmed", TIME, TIME + timedelta(hours=1)), where={"/a": "1"}))
    except whence.RecordsOmitted as error:
        print(error)
    try:
        whence.Client(whence.Target(unreachable, connect_timeout=0.2)).using(timeout=600).lag(group)
    except whence.CallFailed as error:
        print(error)


def describe(client: whence.Client, topic: str, options: dict[str, str]) -> str:
    if "source" in options:
        client = client.using(source=options["source"])
    if "committed" in options:
        client = client.using(read_committed=True)
    if "uncommitted" in options:
        client = client.using(read_committed=False)
    client = client.using(timeout=120)
    start = TIME + timedelta(seconds=int(options.get("from", 0)))
    if "start" in options:
        first = client.start_offsets(topic, start)[whence.TopicPartition(topic, 0)]
        return f"offset={first.offset}" + " future" * first.marks.future_timestamp
    window = client.window(
        topic,
        start,
        start + timedelta(seconds=int(options.get("for", 10))),
        max_lateness=timedelta(seconds=int(options["lateness"])) if "lateness" in options else None,
        scan_bytes=int(options["bytes"]) if "bytes" in options else None,
    )
    if "saved" in options:
        window = windows.setdefault(topic, window)
    first_marks = window.partitions[whence.TopicPartition(topic, 0)].marks
    reader = client.using(read_committed=True) if "committed-reader" in options else client
    where = {options["where"]: "1"} if "where" in options else None
    found = reader.records(window, contains=options.get("contains"), where=where)
    count = sum(1 for _ in found)
    marks = {
        "bounded": window.count is None,
        "deleted": window.deleted_records,
        "open-window": window.open_transaction,
        "open-records": found.open_transaction,
        "untimed": first_marks.untimed_records,
        "compacted": first_marks.compaction_check_age is not None,
        "as-bytes": found.searched_as_bytes,
        "absent": found.absent_fields,
    }
    return " ".join([f"records={count}", *sorted(name for name, is_set in marks.items() if is_set)])


def queries(client: whence.Client) -> None:
    while words := sys.stdin.readline().split():
        try:
            print("result", describe(client, words[0], dict(word.partition("=")[::2] for word in words[1:])))
        except (whence.CallFailed, whence.LookupFailed) as error:
            print("reason", error.reason)


globals()[sys.argv[2]](whence.Client(sys.argv[1]), *sys.argv[3:])
