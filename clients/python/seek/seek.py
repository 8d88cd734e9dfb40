"""Usage: seek.py WHENCE_SERVER BOOTSTRAP_SERVER TOPIC TIME"""

import sys
from datetime import datetime

import whence
from confluent_kafka import Consumer, TopicPartition

server, bootstrap, topic, time = sys.argv[1:]
with whence.Client(server) as client:
    offsets = client.offsets_for_time(topic, datetime.fromisoformat(time))
print("offsets:", offsets)
with Consumer({"bootstrap.servers": bootstrap, "group.id": "seek", "enable.auto.commit": False}) as consumer:
    consumer.assign([TopicPartition(topic, partition, offset) for partition, offset in offsets.items()])
    if record := consumer.poll(30):
        print("first record:", record.error() or record.offset())
