#!/usr/bin/env python3
"""A vehicle that takes orders and reports its position through its node.

The node runs on the same computer, with --leaf and --data-dir.
An order looks like {"id": "17", "place": "bridge", "km": 0.6}.
"""

from __future__ import annotations

import argparse
import http.client
import json
import math
import os
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Callable
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

STEP_MS = 200
STEP_KM = 0.2
REMEMBERED = 100


class Node:
    """The HTTP API of a node."""

    def __init__(self, url: str) -> None:
        self.url = url.rstrip("/")
        self.headers = {"Content-Type": "application/json"}
        if token := os.environ.get("STARLING_HTTP_TOKEN"):
            self.headers["Authorization"] = f"Bearer {token}"
        no_proxy = urllib.request.ProxyHandler({})
        self.opener = urllib.request.build_opener(no_proxy)

    def call(self, method: str, path: str, body: object = None) -> Any:
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(
            f"{self.url}/api/v1{path}", data, self.headers, method=method
        )
        with self.opener.open(request, timeout=30) as answer:
            return json.loads(answer.read() or "null")


@dataclass
class State:
    """What the vehicle must still know after it was switched off."""

    km: float = 0.0
    route: list[tuple[str, float]] = field(default_factory=list)
    visited: list[str] = field(default_factory=list)
    order_ids: list[str] = field(default_factory=list)

    @staticmethod
    def load(file: Path) -> State:
        if not file.exists():
            return State()
        return State(**json.loads(file.read_text()))

    def save(self, file: Path) -> None:
        """Replaces the file whole, even if the power fails."""
        draft = file.with_suffix(".new")
        with draft.open("w") as out:
            json.dump(asdict(self), out)
            out.flush()
            os.fsync(out.fileno())
        draft.replace(file)
        folder = os.open(file.parent, os.O_RDONLY)
        try:
            os.fsync(folder)
        finally:
            os.close(folder)


class Vehicle:
    def __init__(self, name: str, node: Node, file: Path) -> None:
        self.entity = "/overlay/entities/" + urllib.parse.quote(name, safe="")
        self.node = node
        self.file = file
        self.state = State.load(file)
        self.reported: object = None

    def take_order(self) -> None:
        inbox = self.node.call("GET", f"/inbox?limit=1&waitMs={STEP_MS}")
        for message in inbox:
            self.accept(message["body"])
            # Only now, with the order on our disk, may the base forget it.
            self.node.call("DELETE", f"/inbox/{message['id']}")

    def accept(self, order: Any) -> None:
        try:
            order_id = str(order["id"])
            stop = (str(order["place"]), float(order["km"]))
            if not math.isfinite(stop[1]):
                raise ValueError(stop)
        except (KeyError, TypeError, ValueError, OverflowError):
            print(f"not an order: {order!r}", file=sys.stderr)
            return
        state = self.state
        # An order comes again if the power failed before it was confirmed.
        if order_id not in state.order_ids:
            state.order_ids = [*state.order_ids, order_id][-REMEMBERED:]
            state.route.append(stop)
        state.save(self.file)

    def drive(self) -> None:
        state = self.state
        if not state.route:
            return
        place, km = state.route[0]
        if abs(km - state.km) > STEP_KM:
            state.km += STEP_KM if km > state.km else -STEP_KM
        else:
            state.km = km
            state.route.pop(0)
            state.visited = [*state.visited, place][-REMEMBERED:]
            state.save(self.file)

    def report(self) -> None:
        report = {"km": round(self.state.km, 3), "visited": self.state.visited}
        if report != self.reported:
            self.node.call("PUT", self.entity, report)
            self.reported = report

    def run(self) -> None:
        while True:
            self.drive()
            attempt(self.report)
            attempt(self.take_order)


def attempt(step: Callable[[], None]) -> None:
    """Outlasts a node that refuses, restarts, or has not started yet."""
    try:
        step()
    except urllib.error.HTTPError as error:
        print(error.read().decode(), file=sys.stderr)
        time.sleep(1)
    except (OSError, http.client.HTTPException) as error:
        print(f"trying again: {error}", file=sys.stderr)
        time.sleep(1)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("name", help="id of its entity in the shared state")
    parser.add_argument("file", type=Path, help="where it keeps its state")
    parser.add_argument("--url", default="http://127.0.0.1:4040")
    options = parser.parse_args()
    Vehicle(options.name, Node(options.url), options.file).run()


if __name__ == "__main__":
    main()
