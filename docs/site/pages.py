"""The hook of MkDocs that collects the pages and makes the navigation.

Pages keep the paths that they have in the repository, so the same links work
in both places. The site has the index, and all that links lead to from there.
"""

import os
import re
import shutil
from pathlib import Path
from typing import Any

import dialect

INDEX = "docs/README.md"
IMAGES = {".gif", ".jpg", ".png", ".svg"}
GENERATED = {"_build", "__pycache__", "node_modules", "target"}
# The search ranks these lower than the pages for users.
BACKGROUND = (
    "docs/internals/protocols/",
    "docs/internals/decisions/",
    "benchmarks/",
    "CHANGELOG",
)
ENTRY = re.compile(r"(?:-|\d+\.) \[(.+?)\]\(([^)#]+\.md)\)")


def on_config(config: dict[str, Any]) -> None:
    root = Path(__file__).resolve().parents[2]
    config["nav"] = navigation(root) + [{"Javadoc": "javadoc/index.html"}]
    collect(root, Path(config["docs_dir"]))


def on_page_content(html: str, page: Any, **_: object) -> str:
    """Loads Mermaid, which is large, only on pages with a diagram."""
    if 'class="mermaid"' not in html:
        return html
    top = "../" * page.url.count("/")
    return f'{html}<script src="{top}assets/mermaid.js"></script>'


def on_post_build(config: dict[str, Any]) -> None:
    """Lunr would split a query at hyphens, whatever the separator is."""
    [worker] = Path(config["site_dir"]).glob("assets/**/workers/search*.js")
    with worker.open("a", encoding="utf-8") as script:
        script.write("\nlunr.QueryLexer.termSeparator = /\\s+/;\n")


def navigation(root: Path) -> list[object]:
    """Reads the index: `##` is a tab, `###` a section, and an item a page."""
    tabs: list[object] = []
    tab = section = tabs
    unlisted = set(root.glob("docs/**/*.md")) - {root / INDEX}
    for line in (root / INDEX).read_text("utf-8").splitlines():
        if line.startswith("## "):
            tab = section = []
            tabs.append({line[3:]: tab})
        elif line.startswith("### "):
            section = []
            tab.append({line[4:]: section})
        elif entry := ENTRY.match(line):
            page = (root / "docs" / entry[2]).resolve()
            unlisted.discard(page)
            title = entry[1].replace("`", "")
            section.append({title: page.relative_to(root).as_posix()})
    if unlisted:
        names = sorted(str(page.relative_to(root)) for page in unlisted)
        raise SystemExit(f"add a line to {INDEX} for: {', '.join(names)}")
    return tabs + [{"All pages": INDEX}]


def collect(root: Path, sources: Path) -> None:
    """Writes the index into `sources`, and all that it leads to."""
    found = [root / INDEX]

    def follow(page: Path, link: str) -> str:
        target = (page.parent / link).resolve()
        if not target.exists() or not target.is_relative_to(root):
            raise SystemExit(f"{page.relative_to(root)}: broken link {link}")
        if (target / "README.md").exists():
            target /= "README.md"
        if target not in found:
            found.append(target)
        return os.path.relpath(page_of(target), page.parent)

    for path in found:  # grows meanwhile
        page = page_of(path)
        copy = sources / page.relative_to(root)
        copy.parent.mkdir(parents=True, exist_ok=True)
        if path.suffix in IMAGES:
            shutil.copyfile(path, copy)
            continue
        text = markdown_of(path, path.relative_to(root).as_posix())
        text = dialect.map_links(text, lambda link: follow(page, link))
        copy.write_text(text, "utf-8")


def page_of(path: Path) -> Path:
    if path.is_dir():
        return path / "README.md"
    if path.suffix == ".md" or path.suffix in IMAGES:
        return path
    return path.with_name(path.name.lstrip(".") + ".md")


def markdown_of(path: Path, name: str) -> str:
    """Shows a folder as a list, and a source file as a block of code."""
    if path.suffix == ".md":
        boost = 0.1 if name.startswith(BACKGROUND) else 1
        text = dialect.convert(path.read_text("utf-8"))
        return f"---\nsearch: {{boost: {boost}}}\n---\n{text}"
    if path.is_dir():
        files = sorted(set(os.listdir(path)) - GENERATED)
        text = "".join(f"- [`{f}`]({f})\n" for f in files if f[0] != ".")
    else:
        text = f"````{path.suffix[1:]}\n{path.read_text('utf-8')}\n````\n"
    return f"---\nsearch: {{exclude: true}}\n---\n# {name}\n\n{text}"
