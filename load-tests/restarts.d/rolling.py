# mypy: allow-untyped-calls
"""Restarts each node of a three-node cluster while ghz sends 100-partition lookups through HAProxy. Exits with 1 if a
call or a partition fails, a node logs an error, or the nodes' metrics do not account for every result.
Logs are in target/rolling-logs."""

import argparse
import collections
import concurrent.futures
import contextlib
import json
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable
from http.client import HTTPException

import servers
from drive import PARTITIONS, RECORDS, SHUTDOWN, START_MS, STEP_MS, TOPIC

HOME = pathlib.Path(__file__).resolve().parents[2]
