"""Checks links, and the lists and names that documents share with the code."""

import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator

ROOT = pathlib.Path(__file__).resolve().parent.parent
LINK = re.compile(r"\[[^\]]*\]\(([^)\s]+)\)")
FENCE = re.compile(r"^(```|~~~).*?^\1", re.MULTILINE | re.DOTALL)
REASON = re.compile(r"^\s*ERROR_REASON_(\w+) = \d+;", re.MULTILINE)
RULE = re.compile(r"-Xep:(\w+):ERROR")


def read(path):
    return (ROOT / path).read_text(encoding="utf-8")


def tracked(pattern):
    """Returns the files that git knows or would add, so that new ones count before their commit."""
    command = ["git", "ls-files", "--cached", "--others", "--exclude-standard", "--", pattern]
    listing = subprocess.run(command, cwd=ROOT, check=True, capture_output=True, text=True).stdout
    return [name for name in sorted(set(listing.splitlines())) if (ROOT / name).is_file()]


def anchors(text):
    """Returns the anchors of a document's headings, as forges make them."""
    headings = re.findall(r"^#+ +(.*?) *$", FENCE.sub("", text), re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


def broken_links(document):
    for target in LINK.findall(FENCE.sub("", read(document))):
        if re.match(r"[a-z]+:", target):
            continue
        path, _, anchor = target.partition("#")
        file = (ROOT / document).parent / path if path else ROOT / document
        if not file.exists():
            yield f"{document}: {target} leads nowhere"
        elif anchor and anchor not in anchors(file.read_text(encoding="utf-8")):
            yield f"{document}: {target}: no such heading"


def missing_reasons():
    """docs/errors.md and the Java enum list the same reasons as the protos."""
    reasons = REASON.findall(read("proto/whence/v1/errors.proto"))
    reasons.remove("UNSPECIFIED")
    for path in ["docs/errors.md", "src/main/java/io/whence/model/ErrorReason.java"]:
        if (ROOT / path).exists():
            text = read(path)
            for reason in reasons:
                if not re.search(rf"\b{reason}\b", text):
                    yield f"{path}: {reason} of errors.proto is missing"


def missing_rules():
    text = read("pom.xml")
    for rule in RULE.findall(text):
        if not re.search(rf"^ +{rule}: \w", text, re.MULTILINE):
            yield f"pom.xml: no reason is given for the rule {rule}"


def unlisted_rpcs() -> Iterator[str]:
    guide = "docs/guides/call-the-api.md"
    table = read(guide).partition("## RPCs")[2]
    for proto in tracked("proto/whence/v1/*.proto"):
        for name in re.findall(r"(?m)^ *(?:service|rpc) (\w+)", read(proto)):
            if f"`{name}`" not in table:
                yield f"{guide}: {name} is not listed"


def unlinked_pages() -> Iterator[str]:
    linked = {target.partition("#")[0] for target in LINK.findall(read("README.md"))}
    for name in tracked("docs/*.md"):
        if name not in linked:
            yield f"README.md: {name} is not linked"


def undefined_citations() -> Iterator[str]:
    """Finds invariants and decisions that the code cites but the documents do not define."""
    invariants, decisions = read("docs/ARCHITECTURE.md"), read("docs/decisions.md")
    for name in ["pom.xml", *tracked("src/*.java")]:
        text = read(name)
        for number in re.findall(r"[( ]I(\d\d?)\b", text):
            if f"| I{number} |" not in invariants:
                yield f"{name}: invariant I{number} is not in docs/ARCHITECTURE.md"
        for number in re.findall(r"\bADR 0*(\d+)", text):
            if f"## {number}. " not in decisions:
                yield f"{name}: ADR {number} is not in docs/decisions.md"


def unknown_classes() -> Iterator[str]:
    """Finds class names in the contributor documents that no longer occur in the code."""
    pattern = re.compile(r"(?<![-*])\b(?:[A-Z][a-z]+){2,}(?:IT)?\b")
    known = {word for name in tracked("src/*.java") for word in pattern.findall(read(name))}
    for document in ["CONTRIBUTING.md", "docs/ARCHITECTURE.md", "docs/storage-formats.md"]:
        code = " ".join(re.findall(r"`+([^`]+)`+", read(document)))
        for word in sorted(set(pattern.findall(code)) - known):
            yield f"{document}: {word} does not occur in the code"


def main():
    documents = tracked("*.md")
    problems = [problem for document in documents for problem in broken_links(document)]
    for find in (missing_reasons, missing_rules, unlisted_rpcs, unlinked_pages, undefined_citations, unknown_classes):
        problems.extend(find())
    print(*problems, sep="\n", end="\n" if problems else "")
    print(f"{len(documents)} documents, {len(problems)} problems")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
