#!/usr/bin/env python3
"""A page in Chromium follows an account with EventSource, through a proxy, while the nodes that serve it are killed."""
import itertools
import re
import threading

import browser
from accounts_cluster import AccountsCluster
from e2e import QUICK_CAF, ProcessTest, free_ports, skips, wait_until
from gateway_client import CONNECTION_ERRORS, path_of, request, wait_until_serving
from proxy_test import Haproxy, Nginx
from web import fetch_text

PAGE = """<!doctype html>
<link rel="icon" href="data:,">
<main></main>
<script>
  const shown = [];
  let connections = 0;
  const source = new EventSource("/v1/actors/account/alice/balance");
  source.onopen = () => ++connections;
  source.onmessage = (event) => {
    document.querySelector("main").textContent = JSON.parse(event.data);
    shown.push(Number(document.querySelector("main").textContent));
  };
</script>
"""

# EventSource gives up for good on any status but 200, so the proxy must try the next node instead of answering 502.
NGINX = """upstream caucus {
  server 127.0.0.1:7101 max_fails=0;
  server 127.0.0.1:7102 max_fails=0;
  server 127.0.0.1:7103 max_fails=0;
}
server {
  listen 127.0.0.1:8080;
  large_client_header_buffers 4 16k;
  location ~ ^/v1/(actors/|subscriptions$) {
    proxy_pass http://caucus;
    proxy_http_version 1.1;
    proxy_set_header Host $http_host;
    proxy_connect_timeout 2s;
  }
}
"""
HAPROXY = """backend caucus
  retries 3
  option redispatch 1
  server node1 127.0.0.1:7101
  server node2 127.0.0.1:7102
  server node3 127.0.0.1:7103
"""


def with_ports(text, ports):
    return re.sub(r"\b(8080|710[123])\b", lambda x: str(ports[int(x[0])]), text)


def nginx_for(directory, ports):
    """Like `haproxy_for`, it also serves the page, and names the node behind each stream in a cookie."""
    proxy = Nginx(directory, [])
    page = (f"location = / {{ default_type text/html; return 200 '{PAGE}'; }}\n"
            'add_header Set-Cookie "node=$upstream_addr; Path=/";\n')
    servers = with_ports(NGINX, ports).replace("server {", "server {\n" + page)
    proxy.file.write_text(proxy.head() + servers + proxy.TAIL)
    return proxy


def haproxy_for(directory, ports):
    proxy = Haproxy(directory, [])
    (directory / "page.html").write_text(PAGE)
    proxy.file.write_text(
        f"{proxy.head()}frontend pages\n  bind 127.0.0.1:{ports[8080]}\n  default_backend caucus\n"
        f"  http-request return status 200 content-type text/html file {directory}/page.html if {{ path / }}\n"
        '  http-response set-header Set-Cookie "node=%si:%sp; Path=/"\n' + with_ports(HAPROXY, ports))
    return proxy


class Depositor:
    """Adds one cent after another to alice's account, on any node that answers."""

    def __init__(self, nodes):
        self.nodes = nodes
        self.cents = 0
        self.is_stopping = threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def run(self):
        for node in itertools.cycle(self.nodes):
            try:
                response = request(node, path_of("alice", "deposit"), {"cents": 1}, f"deposit-{self.cents}")
            except CONNECTION_ERRORS:
                response = None
            is_acknowledged = response and response.status == 200
            if is_acknowledged:
                self.cents = int(response.json())
            # The pause limits the load. The last deposit must not stay in doubt.
            if self.is_stopping.wait(0.02) and (is_acknowledged or not any(x.process for x in self.nodes)):
                return

    def stop(self):
        self.is_stopping.set()
        self.thread.join(120)


class EventSource(ProcessTest):
    def start(self, make_proxy):
        if not browser.PROGRAM:
            self.skipTest("there is no chromium")
        self.accounts = AccountsCluster(self.directory / "cluster", QUICK_CAF)
        self.clusters.append(self.accounts)
        self.nodes = self.accounts.found(3).nodes
        port = free_ports(1)[0]
        proxy = make_proxy(self.directory, {8080: port, **{7100 + x.id: x.address.split(":")[1] for x in self.nodes}})
        if not proxy.program:
            self.skipTest(f"there is no {proxy.NAME}")
        self.clusters.append(proxy)
        proxy.start()
        wait_until_serving(self.nodes)
        wait_until("the proxy", lambda: fetch_text(port, "/")[0] == 200, 60)
        self.browser = browser.Browser()
        self.addCleanup(self.browser.end)
        self.browser.open(f"http://127.0.0.1:{port}/")
        wait_until("the first value", lambda: self.browser.text() == "0", 120, poll=0.1)

    def wait_for_page(self, cents):
        def is_shown():
            self.assertFalse(self.browser.run("source.readyState == EventSource.CLOSED"), "the browser has given up")
            return int(self.browser.text()) >= cents
        wait_until(f"the page to show {cents}", is_shown, 120, poll=0.1)

    def serving_node(self):
        address = re.findall(r"127\.0\.0\.1:\d+", self.browser.run("document.cookie"))[-1]  # nginx lists all it tried.
        return next(x for x in self.nodes if x.address == address)

    def follow_through_kills(self, kills):
        depositor = Depositor(self.nodes)
        self.addCleanup(depositor.stop)
        self.wait_for_page(10)
        killed = None
        for _ in range(kills):
            serving, connections = self.serving_node(), self.browser.run("connections")
            serving.kill()
            if killed:  # It has missed deposits, and it can't catch up before there is a new leader.
                killed.start()
            killed = serving
            wait_until("the browser to connect again",
                       lambda: self.browser.run(f"connections > {connections} || source.readyState == 2"), 120, 0.1)
            self.wait_for_page(depositor.cents + 10)
        depositor.stop()
        self.wait_for_page(depositor.cents)
        shown = self.browser.run("shown")
        self.assertEqual(shown, sorted(shown))
        self.assertEqual(shown[-1], depositor.cents)
        self.assertGreater(len(set(shown)), kills)
        self.assertEqual(self.browser.errors, [])
        print(f"{len(shown)} values up to {shown[-1]} over {self.browser.run('connections')} connections")

    def test_the_page_never_shows_an_older_value_behind_nginx(self):
        self.start(nginx_for)
        self.follow_through_kills(3)

    def test_the_page_never_shows_an_older_value_behind_haproxy(self):
        self.start(haproxy_for)
        self.follow_through_kills(2)


if __name__ == "__main__":
    skips.main(verbosity=2)
