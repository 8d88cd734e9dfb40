"""Checks SeekOnce with start offsets that the program has reduced, against a real broker.

Each library has a program `reduced SERVER BOOTSTRAP TOPIC`. It looks up 2024-03-09T02:00:30Z, prints the warnings of a
reset plan, and waits for input. It then repeats the lookup, and consumes with partition 0 of the first result, as a
new group that otherwise starts at the log end.
"""

import contextlib

import libraries
from scenarios import Installation, Mismatch, Process, Server, wait_until

OLD_RECORDS = 35


def check(installation: Installation, kafka: Process) -> None:
    """Partition 0 starts at the time, 1 and 2 at their ends, and the added partition 3 at its beginning."""
    server, topic = installation.server, f"reduced-{installation.name}"
    server.create(topic, 3)
    for partition in range(3):
        server.append(topic, partition, range(OLD_RECORDS))
    consumer = installation.start("reduced", server.address, server.bootstrap, topic)
    wait_until(lambda: consumer.lines("resolved"), consumer.output)
    kafka.request(f"grow {topic}")
    query = {"topic": topic, "position": {"atOrAfter": {"ago": "1s"}}}
    server.call("ResolverService/ResolveTimestamp", queries=[query], maxStalenessMs=0)  # Finds the new partition.
    consumer.send("")
    first: dict[int, int] = {}

    def reads_every_partition() -> bool:
        for line in consumer.lines("record"):
            partition, offset = map(int, line.split())
            first.setdefault(partition, offset)
        for partition in {1, 2} - first.keys():
            server.append(topic, partition, range(1))
        return len(first) == 4

    wait_until(reads_every_partition, consumer.output)
    consumer.kill()
    if consumer.lines("resolved") != ["3", "4"]:
        raise Mismatch(f"the second lookup must find the added partition:\n{consumer.output()}")
    if (first[0], first[3]) != (30, 0) or min(first[1], first[2]) < OLD_RECORDS:
        raise Mismatch(f"wrong first offsets: {first}")
    if not any("may have no effect" in warning for warning in consumer.lines("warning")):
        raise Mismatch(f"the plan lacks its warning:\n{consumer.output()}")


def run(languages: list[str], server: Server) -> dict[str, list[list[str]]]:
    """Returns the problems of each installation, by language."""
    problems: dict[str, list[list[str]]] = {language: [] for language in languages}
    with contextlib.ExitStack() as cleanup:
        kafka = Process([*libraries.TESTKIT, "io.whence.testkit.TopicChanges", server.bootstrap], libraries.ROOT)
        cleanup.callback(kafka.kill)
        for language in languages:
            for index in range(len(libraries.commands(language, "reduced"))):
                installation = Installation(language, index, server, kafka, cleanup)
                try:
                    check(installation, kafka)
                    problems[language].append([])
                except Mismatch as error:
                    problems[language].append([f"{installation.name} reduced offsets: {error}"])
    return problems
