#!/usr/bin/env python3
"""Checkouts of example-shop compete for scarce stock, while nodes are killed, wiped and upgraded, and payments fail.

Stock and money must be exact, and each waiting caller must get the true result.
"""
import argparse
import contextlib
import json
import random
import tempfile
import threading
from collections import Counter, deque
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import unquote

from checkout_cluster import CheckoutCluster
from e2e import BUILD, released_program, wait_until
from mock_service import Answer, MockService

PRICES = {f"product-{x}": 100 + x for x in range(10)}


class Provider:
    """Executes each key once. `on_charge` gets the order of each new charge."""

    def __init__(self):
        self.lock, self.answers, self.charges, self.kept_cents = threading.Lock(), {}, {}, Counter()
        self.on_charge = None

    def execute(self, key, request):
        if request.path != "/charges":
            charge = self.charges[unquote(request.path.split("/")[2])]
            self.kept_cents[charge["order"]] -= charge["cents"]
            return Answer()
        if random.random() < 0.15:
            return Answer(402)
        charge = self.charges[key] = json.loads(request.body)
        self.kept_cents[charge["order"]] += charge["cents"]
        self.on_charge(charge["order"])
        return Answer(body={"id": key})

    def __call__(self, request):
        key = request.headers["Idempotency-Key"]
        with self.lock:
            if key not in self.answers:
                self.answers[key] = self.execute(key, request)
        return {0: None, 1: Answer(500)}.get(random.randrange(40), self.answers[key])


class Shop:
    def __init__(self, cluster, provider, provider_url):
        self.cluster, self.provider, self.orders, self.stock = cluster, provider, {}, Counter()
        self.provider_url = provider_url

    def configure_payments(self, is_for_release=False):
        """Release 0.3.0 refuses a file with `idempotency`. Its running nodes then keep the one that they have read."""
        keys = {} if is_for_release else {"idempotency": "stripe"}
        self.cluster.configure(payments={"url": self.provider_url, "timeout-ms": 2000, **keys})

    def supply(self, pieces):
        for name, cents in PRICES.items():
            self.cluster.call(f"product/{name}/offer", {"category": "all", "cents": cents, "pieces": pieces})
            self.stock[name] += pieces

    def buy(self, customer):
        lines = {x: random.randint(1, 3) for x in random.sample(list(PRICES), 2)}
        for name, pieces in lines.items():
            self.cluster.call(f"cart/{customer}/put", {"product": name, "pieces": pieces})
        self.orders[f"{customer}:1"] = lines, self.cluster.respond(f"order/{customer}:1/run", {}).json()

    def ship_or_cancel(self, order):
        if random.random() < 0.1:
            self.cluster.call(f"order/{order}/cancel", {})
        else:
            self.cluster.call(f"order/{order}/shipped", {"parcel": order})

    def settle_unknown_charges(self):
        """A refusal after a lost answer leaves the outcome unknown. An operator then asks the provider."""
        listed = self.cluster.run_tool("workflows", "--status", "paused", "--json")
        for name in [x["name"] for x in json.loads(listed.stdout or "{}").get("workflows", [])]:
            shown = json.loads(self.cluster.tool("workflow", f"order/{name}", "--json"))
            assert "its outcome is unknown" in shown["pause_reason"] and name not in self.provider.kept_cents, shown
            self.cluster.tool("workflow", f"order/{name}", "--step", shown["open_steps"][0]["step"], "--fail")

    def run_round(self, callers, customers, cause_accident):
        self.supply(len(customers) // 4)
        started = len(self.orders) + len(customers) // 10
        bought = [callers.submit(self.buy, x) for x in customers]
        wait_until("checkouts", lambda: len(self.orders) >= started, 300)
        cause_accident()
        wait_until("the repair", self.cluster.is_repaired, 300, poll=0.2)
        wait_until("all results", lambda: self.settle_unknown_charges() or all(x.done() for x in bought), 600, poll=0.2)
        for done in bought:
            done.result()

    def check_order(self, name):
        """Returns the pieces that it has bought."""
        lines, result = self.orders[name]
        assert self.cluster.respond(f"order/{name}/result").json() == result, name
        is_sold = "parcel" in result
        cents = sum(PRICES[x] * pieces for x, pieces in lines.items())
        assert self.provider.kept_cents[name] == (cents if is_sold else 0), (name, result)
        assert self.cluster.call(f"cart/{name.split(':')[0]}/show") == ({} if is_sold else lines), name
        assert not is_sold or result == {"cents": str(cents), "parcel": name}, result
        return Counter(lines if is_sold else {})

    def begins_at_new_version(self):
        order = f"order/nobody:{random.random()}"
        self.cluster.respond(f"{order}/run", {})
        return json.loads(self.cluster.tool("workflow", order, "--json"))["version"] == 2

    def check(self, callers):
        """Returns how many orders have ended in each way."""
        self.stock.subtract(sum(callers.map(self.check_order, self.orders), Counter()))
        assert dict(self.stock) == {x: self.cluster.call(f"product/{x}/show")["stock"] for x in PRICES}, self.stock
        ends = Counter(result.get("code", "sold") for _, result in self.orders.values())
        assert set(ends) - {"failed_by_operator"} == {"sold", "out_of_stock", "request_failed", "cancelled"}, ends
        assert self.cluster.actors()["dead_letters"] == 0
        return ends


@contextlib.contextmanager
def open_shop(nodes, *options, is_released=False):
    provider = Provider()
    with (tempfile.TemporaryDirectory(prefix="caucus-shop-") as folder, MockService(provider) as service,
          CheckoutCluster(Path(folder), *options, program="example-shop") as cluster,
          ThreadPoolExecutor(8) as carriers):
        service.requests = deque(maxlen=0)
        shop = Shop(cluster, provider, service.url)
        shop.configure_payments(is_released)
        cluster.prepare(nodes)
        for node in cluster.nodes if is_released else ():
            node.program = released_program("example-shop")
        cluster.init()
        provider.on_charge = lambda order: carriers.submit(shop.ship_or_cancel, order)
        yield shop


def restart(node, wipes=False):
    node.wipe() if wipes else node.kill()
    node.start()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--orders", type=int, default=10000)
    parser.add_argument("--rounds", type=int, default=10, help="at least 4")
    parser.add_argument("--from-release", action="store_true", help="upgrade from 0.3.0, instead of to the next shop")
    arguments = parser.parse_args()
    with open_shop(3, is_released=arguments.from_release) as shop, ThreadPoolExecutor(64) as callers:
        upgrades = dict(enumerate(shop.cluster.nodes, (arguments.rounds - 4) // 2))
        for number in range(arguments.rounds):
            victim = upgrades.get(number, random.choice(shop.cluster.nodes))
            if number in upgrades:
                victim.program = BUILD / "bin" / ("example-shop" if arguments.from_release else "next_shop")
                shop.configure_payments()
            shop.run_round(callers, range(number, arguments.orders, arguments.rounds),
                           lambda: restart(victim, wipes=number % 2 == 1))
        print(f"stock and money are exact after {len(shop.orders)} checkouts: {dict(shop.check(callers))}")
        if arguments.from_release:
            assert any("event=feature_level level=15" in x.log.read_text() for x in shop.cluster.nodes)
        else:
            wait_until("the new version", shop.begins_at_new_version, 120, poll=0.2)


if __name__ == "__main__":
    main()
