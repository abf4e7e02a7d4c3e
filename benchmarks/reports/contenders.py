"""Servers that store reports on the vehicle and forward them over TLS."""

import json
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.request import ProxyHandler, Request, build_opener

import rig

TRUCK = "truck1@fleet"
CERTS = "../certs"


class Starling:
    """A leaf and its base, which confirms each report when it arrives."""

    def __init__(self, program: str) -> None:
        self.client = build_opener(ProxyHandler({}))
        leaf = f"--leaf --bases {rig.BASE}:9100 --ping-interval 20s"
        leaf += " --suspect-after 60s --down-after 180s"
        base = f"base@{rig.BASE} --dist-port 9100 --inbox=false"
        for host, certificate, options in [
            ("base", rig.BASE, base),
            ("truck", TRUCK, f"{TRUCK} {leaf}"),
        ]:
            arguments = (
                f"node --name {options} --strategy none --data-dir {host}/data"
                f" --tls-cert {CERTS}/{certificate}.pem"
                f" --tls-key {CERTS}/{certificate}-key.pem"
                f" --tls-ca {CERTS}/ca.pem"
            )
            rig.start(host, [program, *arguments.split()])
            rig.await_log(host, ":4040")

    def call(self, path: str, body: bytes | None = None) -> bytes:
        url = "http://127.0.0.1:4040" + path
        request = Request(url, body, {"Content-Type": "application/json"})
        with self.client.open(request, timeout=60) as answer:
            return bytes(answer.read())

    def store(self, reports: list[str]) -> None:
        def post(report: str) -> None:
            to = f"base@{rig.BASE}"
            message = {"to": to, "body": report, "lifetimeMs": 86_400_000}
            self.call("/api/v1/outbox", json.dumps(message).encode())

        with ThreadPoolExecutor(8) as pool:
            list(pool.map(post, reports))

    def delivered(self) -> int:
        metrics = self.call("/metrics")
        rest = metrics.split(b"\nstarling_outbox_delivered_total")[1]
        return int(float(rest.splitlines()[0].split()[-1]))


class Mosquitto:
    """Two brokers with persistence, joined by a bridge with QoS 1."""

    def __init__(self, saves_each_change: bool) -> None:
        common = """user root
            allow_anonymous true
            max_queued_messages 0
            persistence true
            listener 1883 127.0.0.1
            """
        if saves_each_change:
            common += "autosave_on_changes true\nautosave_interval 1\n"
        base = f"""listener 8883
            require_certificate true
            cafile {CERTS}/ca.pem
            certfile {CERTS}/{rig.BASE}.pem
            keyfile {CERTS}/{rig.BASE}-key.pem
            """
        truck = f"""connection truck1
            address {rig.BASE}:8883
            keepalive_interval 20
            restart_timeout 2
            topic reports/# out 1
            bridge_cafile {CERTS}/ca.pem
            bridge_certfile {CERTS}/{TRUCK}.pem
            bridge_keyfile {CERTS}/{TRUCK}-key.pem
            """
        for host, own in ("base", base), ("truck", truck):
            text = f"persistence_location {host}/\n{common}{own}"
            lines = [line.strip() for line in text.splitlines()]
            Path(f"{host}.conf").write_text("\n".join(lines))
            rig.start(host, ["mosquitto", "-c", f"{host}.conf"])
            rig.await_log(host, " running")
        client = "-h 127.0.0.1 -q 1 -t reports/truck1 -i program".split()
        with open("received", "wb") as received:
            subscribe = [*rig.ON_BASE, "mosquitto_sub", "-c", *client]
            subprocess.Popen(subscribe, stdout=received)
        rig.await_log("base", " as program")
        self.publish = ["mosquitto_pub", "-l", *client]

    def store(self, reports: list[str]) -> None:
        lines = "".join(report + "\n" for report in reports)
        subprocess.run(self.publish, input=lines.encode(), check=True)

    def delivered(self) -> int:
        return Path("received").read_text().count("\n")
