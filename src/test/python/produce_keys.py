"""Produces keyed records with librdkafka, which chooses their partitions.

Usage: produce_keys.py BOOTSTRAP KEY_COUNT TOPIC[=PARTITIONER]...

Writes the keys user-0, user-1, ... with the value "initial" to each topic.
"""

import sys

from confluent_kafka import Producer

LIMIT_S = 60


def produce(bootstrap: str, key_count: int, topic: str, partitioner: str) -> None:
    settings = {"bootstrap.servers": bootstrap}
    if partitioner:
        settings["partitioner"] = partitioner
    producer = Producer(settings)
    for number in range(key_count):
        producer.produce(topic, key=f"user-{number}", value="initial")
    if producer.flush(LIMIT_S) > 0:
        raise SystemExit(f"{topic}: not delivered within {LIMIT_S} s")


if __name__ == "__main__":
    for argument in sys.argv[3:]:
        name, _, rule = argument.partition("=")
        produce(sys.argv[1], int(sys.argv[2]), name, rule)
