#!/usr/bin/env python3
"""Plays the base for vehicle.py, with two real nodes on this computer.

Arguments replace the command "starling" of this checkout.
"""

import os
import secrets
import signal
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import IO, Any

from vehicle import Node

HERE = Path(__file__).resolve().parent
STARLING = sys.argv[1:] or [str(HERE.parents[1] / "starling")]
BASE = "base@127.0.0.1"
TRUCK = "truck@fleet"
PLACES = {"gate": 0.2, "depot": 0.4, "bridge": 0.8, "quarry": 3.0}
DAY_MS = 24 * 60 * 60 * 1000
PATIENCE_SECONDS = 120


@contextmanager
def running(*command: str) -> Iterator[IO[str]]:
    """Yields the output of a program, and then kills it without warning."""
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as child:
        try:
            assert child.stdout
            yield child.stdout
        finally:
            child.kill()


@contextmanager
def node(name: str, disk: str, *options: str) -> Iterator[Node]:
    with running(
        *STARLING,
        "node",
        f"--name={name}",
        f"--data-dir={disk}/{name}",
        f"--rights-file={HERE}/rights",
        "--strategy=epmd",
        f"--hosts={BASE}",
        "--http=127.0.0.1:0",
        "--log-level=error",
        *options,
    ) as output:
        urls = (line.split()[1] for line in output if line.startswith("http"))
        url = next(urls, None)
        if url is None:
            sys.exit(f"{name} has not started")
        yield Node(url)


@contextmanager
def truck(disk: str) -> Iterator[None]:
    print("truck: switched on")
    program = [str(HERE / "vehicle.py"), "truck", f"{disk}/truck.json"]
    with node(TRUCK, disk, "--leaf") as own:
        with running(sys.executable, *program, "--url", own.url):
            yield
    print("truck: switched off")


def wait_until(what: str, condition: Callable[[], bool]) -> None:
    end = time.monotonic() + PATIENCE_SECONDS
    while not condition():
        if time.monotonic() > end:
            sys.exit(f"gave up waiting until {what}")
        time.sleep(0.1)


class Base:
    def __init__(self, own: Node) -> None:
        self.node = own
        self.orders: dict[str, str] = {}

    def order(self, place: str) -> None:
        body = {"id": str(uuid.uuid4()), "place": place, "km": PLACES[place]}
        message = {"to": TRUCK, "body": body, "lifetimeMs": DAY_MS}
        stored = self.node.call("POST", "/outbox", message)
        self.orders[place] = f"/outbox/{stored['id']}"
        print(f"base: orders the truck to the {place}")

    def cancel(self, place: str) -> None:
        self.node.call("DELETE", self.orders[place])
        print(f"base: cancels the {place}")

    def position(self) -> Any:
        entities = self.node.call("GET", "/overlay")["entities"]
        return entities.get("truck", {"visited": []})

    def follow_to(self, place: str) -> None:
        wait_until("it arrives", lambda: place in self.position()["visited"])
        seen = self.position()
        visited = ", ".join(seen["visited"])
        print(f"base: sees the truck at km {seen['km']}, after {visited}")

    def print_outcomes(self) -> None:
        wait_until("all end", lambda: not self.node.call("GET", "/outbox"))
        for place, path in self.orders.items():
            print(f"base: {place} {self.node.call('GET', path)['outcome']}")


def main() -> None:
    signal.signal(signal.SIGTERM, lambda number, frame: sys.exit("stopped"))
    os.environ["STARLING_COOKIE"] = secrets.token_hex(16)
    with tempfile.TemporaryDirectory() as disk, node(BASE, disk) as own:
        base = Base(own)
        with truck(disk):
            base.order("gate")
            base.follow_to("gate")
        for place in "bridge", "quarry", "depot":
            base.order(place)
        base.cancel("quarry")
        with truck(disk):
            base.follow_to("depot")
            base.print_outcomes()


if __name__ == "__main__":
    main()
