"""Builds small repositories with the real configuration."""

import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path


class SiteTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(Path(__file__).parent, self.root / "docs/site")
        self.write("target/site-sources/javadoc/index.html", "")
        self.write("docs/README.md", "## Manual\n\n- [A](a.md): a page.\n")

    def write(self, name: str, text: str) -> None:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def build(self, page: str, status: int) -> str:
        self.write("docs/a.md", page)
        result = subprocess.run(
            [sys.executable, "-m", "mkdocs", "build"],
            cwd=self.root / "docs/site", capture_output=True, text=True)
        self.assertEqual(status, result.returncode, result.stderr)
        return result.stderr

    def test_a_broken_link_fails(self) -> None:
        self.assertIn("a.md: broken link b.md", self.build("[b](b.md)", 1))

    def test_a_broken_anchor_fails(self) -> None:
        self.assertIn("#gone", self.build("[b](README.md#gone)", 1))

    def test_a_page_that_the_index_lacks_fails(self) -> None:
        self.write("docs/new.md", "# New")
        self.assertIn("for: docs/new.md", self.build("", 1))

    def test_a_page_looks_as_in_the_repository_and_needs_no_cdn(self) -> None:
        self.write("deploy/proxy.cfg", "frontend bases")
        self.build(
            "[`deploy`](../deploy) `f[0](x)`\n- outer\n  1. inner\n\n"
            "| a |\n| --- |\n| `[x\\|y]` |\n\n"
            "```hex ping\n83\n```\n\n```mermaid\nflowchart LR\n```\n", 0)
        site = self.root / "target/site"
        html = (site / "docs/a.html").read_text()
        self.assertRegex(html, r"outer</p>\s*<ol>")
        self.assertIn("<code>[x|y]</code>", html)
        self.assertIn('"filename">ping<', html)
        self.assertIn('src="../assets/mermaid.js"', html)
        self.assertNotRegex(html, r"<(script|link|img)[^>]*//")
        self.assertIn("frontend", (site / "deploy/proxy.cfg.html").read_text())
