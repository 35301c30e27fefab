#!/usr/bin/env python3
"""Compares calls with a known token with those of a trusted sender without one. Needs wrk."""
import re
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from checkout_cluster import CheckoutCluster
from e2e import free_ports
from mock_issuer import MockIssuer

ROUNDS, TARGET = 15, 0.9
COMMAND = """wrk.method, wrk.body, wrk.headers["Content-Type"] = "POST", '{"guest": "bob"}', "application/json" """


def rate(address, message, *options):
    url = f"http://{address}/v1/actors/cart/alice/{message}"
    output = subprocess.check_output(["wrk", "-t1", "-c256", "-d1", *options, url], text=True)
    assert "Non-2xx" not in output, output
    return float(re.search(r"Requests/sec:\s*(\S+)", output)[1])


def main():
    with (tempfile.TemporaryDirectory(prefix="caucus-tokens-") as folder, MockIssuer() as issuer,
          CheckoutCluster(Path(folder), f"--oidc-issuer={issuer.url}", "--oidc-audience=shop",
                          "--caucus.user-requests-per-second=1000000") as cluster):
        user_addresses = [f"127.0.0.1:{port}" for port in free_ports(3)]
        for node, address in zip(cluster.prepare(3).nodes, user_addresses):
            node.options.append(f"--user-listen={address}")
        users, trusted = user_addresses[-1], cluster.nodes[-1].address
        cluster.init().call("cart/alice/share", {"guest": "bob"})
        script, token = Path(folder) / "command.lua", f"-HAuthorization: Bearer {issuer.token('alice')}"
        script.write_text(COMMAND)
        medians = []
        for name, call in ("commands", ["share", f"-s{script}"]), ("queries", ["show"]):
            ratios = [rate(users, *call, token) / rate(trusted, *call) for _ in range(ROUNDS)]
            low, median, high = statistics.quantiles(ratios)
            print(f"{name}: {median:.2f} of the rate without a token (quartiles {low:.2f} and {high:.2f})", flush=True)
            medians.append(median)
        return min(medians) < TARGET


if __name__ == "__main__":
    sys.exit(main())
