"""The Python side of clients/conformance/reduced_offsets.py, which documents it."""

import sys
from datetime import datetime, timezone

import whence
from confluent_kafka import Consumer

TIME = datetime(2024, 3, 9, 2, 0, 30, tzinfo=timezone.utc)

server, bootstrap, topic = sys.argv[1:]
client = whence.Client(server)
start = client.start_offsets(topic, TIME)
for warning in client.plan_reset(topic, topic, TIME).warnings:
    print("warning", warning)
print("resolved", len(start))
sys.stdin.readline()
print("resolved", len(client.start_offsets(topic, TIME)))
seek = whence.SeekOnce({key: offset for key, offset in start.items() if key.partition == 0})
with Consumer({"bootstrap.servers": bootstrap, "group.id": topic}) as consumer:
    consumer.subscribe([topic], on_assign=seek)
    while True:
        if (message := consumer.poll(1)) is not None:
            print("record", message.partition(), message.offset())
