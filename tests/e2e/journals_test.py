#!/usr/bin/env python3
"""Workflows go on under another compiler's build, and after the upgrade from 0.3.0.

CAUCUS_COMPILERS names the compilers, with spaces between them.
"""
import json
import os
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from checkout_cluster import CheckoutCluster
from e2e import BUILD, ProcessTest, skips, wait_until
from gateway_client import TIMEOUT_SECONDS
from mock_service import Answer, MockService
from outside_programs import compile_program, released_library

SOURCE = Path(__file__).with_name("journal_node.cpp")
COMPILERS = os.environ.get("CAUCUS_COMPILERS", "g++ clang++-22").split()
SLEEP_SECONDS = 8
WAITS = {"ask": "to notes/paused", "child": "to child/child", "request": "POST /", "sleep": "sleep", "first": "signal",
         "all": "signal", "compensation": "signal", "signal": "signal"}
RESULTS = {"ask": 112, "child": 112, "request": 112, "sleep": 12, "first": 112, "all": 112, "signal": 12}


class Journals(ProcessTest):
    def compile(self, build, compiler, *flags):
        return compile_program(SOURCE, self.directory / f"{Path(compiler).name}{''.join(flags)}", build, compiler,
                               *flags)

    def begin_with(self, program):
        self.service = self.enterContext(MockService(lambda _: Answer(429)))
        self.shop = CheckoutCluster(self.directory / f"cluster-{len(self.clusters)}", program=program,
                                    service={"url": self.service.url})
        self.clusters.append(self.shop)
        self.shop.prepare(1).init().call("notes/paused/list")
        self.shop.tool("pause", "notes/paused")
        self.shop.call("forms/forms/start", [])
        self.await_wait("forms/forms", "signal")
        for name, step in WAITS.items():
            self.shop.call(f"waiter/{name}/start", SLEEP_SECONDS)
            if name != "sleep":
                self.await_wait(f"waiter/{name}", step)

    def show(self, workflow):
        return json.loads(self.shop.run_tool("workflow", workflow, "--json").stdout or "{}")

    def await_wait(self, workflow, step):
        wait_until(f"{workflow} to wait", lambda: any(
            step in x["text"] for x in self.show(workflow).get("open_steps", [])), TIMEOUT_SECONDS)

    def finish_with(self, program):
        node = self.shop.nodes[0]
        node.stop()
        node.program = program
        node.start()
        self.service.answer = lambda _: Answer(body=100)
        for name in "forms/forms", "child/child", "waiter/first", "waiter/all", "waiter/compensation", "waiter/signal":
            self.shop.call(f"{name}/go_on", [])
        self.shop.call("notes/paused/list")
        self.shop.tool("resume", "notes/paused")
        self.assertEqual({name: self.shop.call(f"waiter/{name}/result") for name in RESULTS}, RESULTS)
        self.assertEqual(self.shop.respond("waiter/compensation/result").json()["code"], "given_up")
        first, second, *undone = self.shop.call("notes/compensation/list")
        self.assertEqual(undone, [-second, -first])
        self.assertEqual(self.shop.call("notes/all/list")[2:], [100, 3])

    def test_each_build_makes_the_same_steps_and_finishes_the_journals_of_another(self):
        if not all(map(shutil.which, COMPILERS)):
            self.skipTest(f"it needs {COMPILERS}")
        with ThreadPoolExecutor(2) as at_once:
            programs = list(at_once.map(lambda x: self.compile(BUILD, *x),
                                        [(compiler, level) for level in ("-O0", "-O2") for compiler in COMPILERS]))
        for before, after in zip(programs, programs[1:] + programs):
            with self.subTest(before=before.parent.name, after=after.parent.name):
                self.begin_with(before)
                self.assertEqual(self.shop.call("notes/forms/list"), [1, 2, 2, 3, 5, 9])
                self.finish_with(after)
                self.assertEqual(self.shop.call("forms/forms/result"), 26)
                self.assertEqual(self.shop.call("notes/forms/list"), [1, 2, 2, 3, 5, 9])
                self.shop.end()

    def test_workflows_of_0_3_0_finish_and_one_with_a_step_too_many_pauses(self):
        self.begin_with(self.compile(released_library(), "g++", "-DRELEASE_0_3"))
        self.assertEqual(self.shop.call("notes/forms/list"), [1, 1])
        self.finish_with(self.compile(BUILD, "g++"))
        wait_until("the pause", lambda: self.show("forms/forms")["status"] == "paused", TIMEOUT_SECONDS)
        self.assertRegex(self.show("forms/forms")["pause_reason"], r"the journal has step 2 \(add")
        self.assertEqual(self.shop.call("notes/forms/list"), [1, 1])
        self.shop.tool("erase", "forms/forms", "--yes")
        self.assertEqual(self.shop.respond("forms/forms/result").status, 404)


if __name__ == "__main__":
    skips.main()
