#!/usr/bin/env python3
"""scripts/site builds a site whose links lead somewhere, and whose search works in a browser."""
import functools
import http.server
import re
import subprocess
import sys
import tempfile
import threading
import unittest
from pathlib import Path

from pages import ROOT

sys.path.insert(0, str(ROOT / "tests" / "e2e"))
from browser import PROGRAM, Browser  # noqa: E402
from e2e import skips, wait_until  # noqa: E402


class QuietFiles(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Site(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.site = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="caucus-site-")))
        subprocess.run([ROOT / "scripts" / "site", cls.site], check=True)
        cls.pages = {x: x.read_text() for x in cls.site.rglob("*.html")
                     if x.parent != cls.site / "api" and x.name != "404.html"}

    def test_each_page_is_in_the_navigation(self):
        listed = set(re.findall(r"[\w/-]+\.md", (ROOT / "mkdocs.yml").read_text()))
        pages = {str(x.relative_to(ROOT / "docs")) for x in ROOT.glob("docs/**/*.md")}
        self.assertEqual([x for x in pages - listed if not x.startswith("adr/")], [])  # These have a list of their own.

    def test_links_lead_to_files_and_anchors(self):
        broken = []
        for page, html in self.pages.items():
            for path, anchor in re.findall(r'(?:href|src)="([^"#:]*)(?:#([^"]*))?"', html):
                target = (page.parent / path).resolve() if path else page
                if not target.exists() or anchor and f'id="{anchor}"' not in self.pages.get(target, ""):
                    broken.append(f"{page.name}: {path}#{anchor}")
        self.assertGreater(len(self.pages), 50)
        self.assertEqual(broken, [])

    def test_all_markdown_is_rendered(self):
        """MkDocs is stricter about empty lines and indentation than the viewers of repositories."""
        texts = {page.name: re.sub(r"<(pre|code)\b.*?</\1>|<!--.*?-->", "", html, flags=re.S)
                 for page, html in self.pages.items()}
        self.assertEqual([(name, x) for name, text in texts.items()
                          for x in re.findall(r"(?m)```.*|\|---.*|^(?:- |1\. ).*", text)], [])

    def test_the_api_has_the_public_classes_and_no_others(self):
        self.assertIn("offer_actors", (self.site / "api" / "classcaucus_1_1node.html").read_text())
        self.assertEqual(list(self.site.glob("api/*1_1detail*")), [])

    @unittest.skipUnless(PROGRAM, "the package chromium isn't installed")
    def test_the_search_finds_a_page(self):
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(QuietFiles, directory=self.site))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(lambda: (server.shutdown(), server.server_close()))
        browser = Browser()
        self.addCleanup(browser.end)
        browser.open(f"http://127.0.0.1:{server.server_port}/index.html?q=kubernetes")
        wait_until("a result", lambda: "Run the store in Kubernetes" in (browser.run(
            "document.querySelector('.md-search-result__list')?.textContent") or ""), 120)


if __name__ == "__main__":
    skips.main(verbosity=2)
