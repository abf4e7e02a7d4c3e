"""A vehicle and its base on one link. This process is on the vehicle."""

import os
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

BASE = "10.0.0.1"
ON_BASE = ["ip", "netns", "exec", "base"]
ETHERNET_BYTES = 14
SECTOR_BYTES = 512

# With one segment in each packet, the counters include all headers.
SET_UP = f"""
mount -t tmpfs none /run
ip netns add base
ip link add radio gso_max_segs 1 type veth \
  peer radio gso_max_segs 1 netns base
ip link set radio addrgenmode none
ip -n base link set radio addrgenmode none
ip address add 10.0.0.2/24 dev radio
ip -n base address add {BASE}/24 dev radio
ip link set lo up
ip -n base link set lo up
ip -n base link set radio up
mkdir truck base
truncate -s 1G card
mkfs.ext4 -q -b 4096 -E lazy_itable_init=0,lazy_journal_init=0 card
mount -o loop card truck
"""


def set_up() -> None:
    """Creates the link, which is down, and a folder for each host."""
    subprocess.run(["sh", "-ec", SET_UP], check=True)


def connect() -> None:
    subprocess.run(["ip", "link", "set", "radio", "up"], check=True)


def start(host: str, command: list[str]) -> None:
    """Starts a server whose syncs are counted."""
    trace = (
        "strace -f -qq --seccomp-bpf -e signal=none"
        f" -e trace=fsync,fdatasync -o {host}.syncs"
    ).split()
    place = ON_BASE if host == "base" else []
    with open(f"{host}.log", "wb") as log:
        subprocess.Popen(place + trace + command, stdout=log, stderr=log)


def await_log(host: str, text: str) -> None:
    log = Path(f"{host}.log")
    until(lambda: text in log.read_text(), f"{text!r} in {log}")


def until(condition: Callable[[], bool], what: str) -> None:
    deadline = time.monotonic() + 120
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited in vain for {what}")
        time.sleep(0.2)


def syncs(host: str) -> int:
    return Path(f"{host}.syncs").read_text().count("sync(")


def is_quiet() -> bool:
    before = syncs("truck") + syncs("base")
    time.sleep(1)
    return syncs("truck") + syncs("base") == before


def wire_bytes() -> int:
    """Returns the bytes of IP packets in both directions."""
    fields = Path("/proc/net/dev").read_text().split("radio:")[1].split()
    packets = int(fields[1]) + int(fields[9])
    return int(fields[0]) + int(fields[8]) - ETHERNET_BYTES * packets


def card_bytes() -> int:
    """Empties the cache, and returns what the vehicle's disk has written."""
    subprocess.run(["sync", "-f", "truck"], check=True)
    device = os.stat("truck").st_dev
    stat = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")
    return SECTOR_BYTES * int(stat.read_text().split()[6])
