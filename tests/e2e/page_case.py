"""What the tests of a node's page share."""
import json
import unittest
from typing import Any

from browser import PROGRAM, Browser
from e2e import ProcessTest, wait_until
from page_server import ImaginedCluster, PageServer

MARKUP = "<img src=x onerror=document.title='changed'>"


@unittest.skipUnless(PROGRAM, "the package chromium isn't installed")
class PageCase(ProcessTest):
    browser: Browser

    @classmethod
    def setUpClass(cls) -> None:
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.end)

    def tearDown(self) -> None:
        self.browser.open("about:blank")  # The next test may get the same port, and needs a new page there.
        super().tearDown()
        self.assertEqual(self.browser.errors, [])

    def serve(self, cluster: ImaginedCluster, port: int = 0) -> PageServer:
        server = PageServer(cluster, port)
        self.addCleanup(lambda: None if server.is_over else server.end())
        return server

    def wait_for(self, text: str, selector: str = "main", seconds: float = 60) -> str:
        """What the page says there, as soon as the text is part of it."""
        def read() -> str:
            told = self.browser.text(selector).replace("\u00a0", " ")
            return told if text in told else ""
        try:
            return wait_until(f"'{text}' on the page", read, seconds)
        except TimeoutError as error:
            raise AssertionError(f"{error}, which says: {self.browser.text()}") from error

    def click(self, selector: str, text: str) -> None:
        self.browser.run(f"[...document.querySelectorAll({json.dumps(selector)})]"
                         f".find(x => x.textContent === {json.dumps(text)}).click()")

    def each(self, selector: str, value: str = "x.textContent") -> Any:
        """The value of an expression for each element `x` that the selector finds."""
        return self.browser.run(f"[...document.querySelectorAll({json.dumps(selector)})].map(x => {value})")

    def type_into(self, selector: str, text: str) -> None:
        self.browser.run(f"document.querySelector({json.dumps(selector)}).select()")
        self.browser.call("Input.insertText", text=text)
