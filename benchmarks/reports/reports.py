"""Prints what a stored report costs. Start it with the script "run"."""

import os
import random
import shutil
import subprocess
import sys
import time
from pathlib import Path

import rig
from contenders import TRUCK, Mosquitto, Starling

BACKLOG = 1_000
WARM_UP_SECONDS = 5
SECONDS = 30
REPORT_BYTES = 100

# For each contender: when an accepted report is safe, and who confirms it.
GUARANTEES = {
    "Starling": ["at once", "the base's handler"],
    "Mosquitto": ["within 30 minutes", "the base's broker"],
    "Mosquitto, saving each change": ["a moment later", "the base's broker"],
}
ROWS = [
    "once accepted, it survives a power cut",
    "the vehicle keeps it until it has reached",
    "bytes on the wire, in a backlog",
    "bytes on the wire, one a second",
    "syncs of the vehicle, one a second",
    "syncs of the base, one a second",
    "bytes written to the vehicle's disk, one a second",
]


def report(number: int) -> str:
    """Returns JSON whose measurements differ in each report."""
    noise = random.Random(number).random
    return (
        f'{{"time":{1_800_000_000 + number},"lat":{48 + noise():.6f},'
        f'"lon":{11 + noise():.6f},"speed":{10 + 80 * noise():.1f},'
        f'"fuel":{10 + 80 * noise():.1f},"state":"on the road"}}'
    ).ljust(REPORT_BYTES)


def send_each_second(server: Starling | Mosquitto, numbers: range) -> None:
    due = time.monotonic()
    for number in numbers:
        server.store([report(number)])
        due += 1
        time.sleep(max(0, due - time.monotonic()))


def counts() -> list[int]:
    syncs = [rig.syncs("truck"), rig.syncs("base")]
    return [rig.wire_bytes(), *syncs, rig.card_bytes()]


def measure(starling: str, name: str) -> None:
    """Prints the figures of one contender, in the order of the rows."""
    rig.set_up()
    server: Starling | Mosquitto
    if name == "Starling":
        server = Starling(starling)
    else:
        server = Mosquitto(saves_each_change=name != "Mosquitto")
    server.store([report(number) for number in range(BACKLOG)])
    rig.connect()
    rig.until(lambda: server.delivered() == BACKLOG, "the backlog")
    rig.until(rig.is_quiet, "the last confirmations")
    print(round(rig.wire_bytes() / BACKLOG))

    first = BACKLOG + WARM_UP_SECONDS
    send_each_second(server, range(BACKLOG, first))
    before = counts()
    send_each_second(server, range(first, first + SECONDS))
    for old, new, digits in zip(before, counts(), [0, 1, 1, 0]):
        print(f"{(new - old) / SECONDS:,.{digits}f}")
    rig.until(lambda: server.delivered() == first + SECONDS, "all reports")


def compare(starling: str) -> None:
    work = Path(__file__).parent / "target" / "last-run"
    shutil.rmtree(work, ignore_errors=True)
    work.mkdir(parents=True)
    subprocess.check_output([starling, "certs", rig.BASE, TRUCK], cwd=work)
    # Packets cannot leave these namespaces, and all processes end with them.
    isolated = "unshare --net --pid --fork --kill-child --mount-proc".split()
    runs = {}
    for number, name in enumerate(GUARANTEES):
        folder = work / str(number)
        folder.mkdir()
        runs[name] = subprocess.Popen(
            [*isolated, sys.executable, "-B", __file__, starling, name],
            cwd=folder,
            env={**os.environ, "HOME": str(folder)},
            stdout=subprocess.PIPE,
            text=True,
        )
    columns = [["a report", "---", *ROWS]]
    for name, run in runs.items():
        figures = run.communicate()[0].split()
        columns.append([name, "---", *GUARANTEES[name], *figures])
    for card in work.glob("*/card"):
        card.unlink()
    if any(run.returncode for run in runs.values()):
        sys.exit(f"a contender has failed; the logs are in {work}")
    for row in zip(*columns):
        print("| " + " | ".join(row) + " |")


if __name__ == "__main__":
    if len(sys.argv) == 2:
        compare(sys.argv[1])
    else:
        measure(sys.argv[1], sys.argv[2])
