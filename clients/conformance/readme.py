"""Turns the code blocks of a library's README into one program, which reads its addresses from the environment."""

import re
from pathlib import Path

GO = """package main

import ("context"; "errors"; "fmt"; "log"; "os"; "time"; "github.com/IBM/sarama"; "whence")

func check(err error) {{ if err != nil {{ log.Fatal(err) }} }}

{declarations}
func main() {{
ctx := context.Background()
{statements}}}
"""
JAVA = """import io.whence.client.*;
import java.time.*;
import java.util.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

public class Readme {{ public static void main(String[] args) throws Exception {{
{statements}}}}}
"""
PROGRAMS = {
    "python": ("readme.py", "import os\n{statements}", "os.getenv"),
    "go": ("readme/main.go", GO, "os.Getenv"),
    "java": ("src/main/java/Readme.java", JAVA, "System.getenv"),
}
VARIABLES = {"localhost:9000": "SERVER", "localhost:9092": "BOOTSTRAP", "billing": "GROUP"}


def write_program(language: str, readme: Path, project: Path) -> None:
    name, template, getenv = PROGRAMS[language]
    text = readme.read_text(encoding="utf-8")
    for literal, variable in VARIABLES.items():
        text = text.replace(f'"{literal}"', f'{getenv}("{variable}")')
    blocks = re.findall(rf"(?s)```{language}\n(.*?)```", text)
    declarations = "".join(block for block in blocks if block.startswith("type "))
    statements = "".join(block for block in blocks if not block.startswith("type "))
    (project / name).parent.mkdir(exist_ok=True)
    (project / name).write_text(template.format(declarations=declarations, statements=statements), encoding="utf-8")
