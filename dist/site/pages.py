"""MkDocs hooks that turn the repository's Markdown into the site. dist/DESIGN.md gives the reasons."""

import functools
import json
import posixpath
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

from markdown_it import MarkdownIt
from markdown_it.common.utils import escapeHtml
from markdown_it.token import Token
from mkdocs.config.defaults import MkDocsConfig
from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File, Files
from mkdocs.structure.nav import Link, Navigation
from mkdocs.structure.pages import Page
from mkdocs.structure.toc import TableOfContents, get_toc
from pygments import highlight
from pygments.formatters import HtmlFormatter
from pygments.lexers import TextLexer, get_lexer_by_name
from pygments.util import ClassNotFound

ROOT = Path(__file__).resolve().parents[2]
INDEX = "docs/README.md"
SECTIONS = ("start", "concepts", "develop", "operate", "reference", "contributing")
IMAGES = (".png", ".svg", ".jpg", ".gif")
SOURCES = "source/"

PARSER = MarkdownIt("commonmark").enable(["table", "strikethrough"])


@functools.cache
def project_files() -> list[str]:
    """Returns the files that git would commit."""
    listing = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], cwd=ROOT, text=True)
    return sorted(path for path in listing.split("\0") if (ROOT / path).is_file())


def files_in(folder: str) -> list[str]:
    return [path for path in project_files() if path.startswith(folder + "/")]


@functools.cache
def markdown_of(path: str) -> str:
    """Returns a document as it is, a folder as a list of its files, and any other file as a listing."""
    if (ROOT / path).is_dir():
        names = (posixpath.relpath(file, path) for file in files_in(path))
        return f"# {path}\n\n" + "".join(f"- [`{name}`](<{posixpath.basename(path)}/{name}>)\n" for name in names)
    text = (ROOT / path).read_text(encoding="utf-8")
    if path.endswith(".md"):
        return text
    fence = "`" * max(3, 1 + max(map(len, re.findall("`+", text)), default=0))
    return f"# {posixpath.basename(path)}\n\n`{path}`\n\n{fence}{Path(path).suffix[1:]}\n{text.rstrip()}\n{fence}\n"


def local_links(path: str, tokens: list[Token]) -> Iterator[tuple[Token, str, str, str]]:
    """Yields the token, attribute, repository path and fragment of each link or image that stays in the repository."""
    for block in tokens:
        for token in block.children or ():
            attribute = {"link_open": "href", "image": "src"}.get(token.type)
            if not attribute:
                continue
            url = urlsplit(str(token.attrs[attribute]))
            if url.path and not url.scheme and not url.netloc:
                target = posixpath.normpath(posixpath.join(posixpath.dirname(path), unquote(url.path)))
                if f"{target}/README.md" in project_files():
                    target += "/README.md"
                yield token, attribute, target, url.fragment


def targets_of(path: str) -> list[str]:
    return [target for _, _, target, _ in local_links(path, PARSER.parse(markdown_of(path)))]


def title_of(path: str) -> str:
    heading = re.search("^# (.*)", markdown_of(path), re.MULTILINE)
    return heading[1].replace("`", "") if heading else path


def navigation() -> dict[str, list[str]]:
    """Returns the titles and pages of the tabs. Pages are in the order of the manual's index, and the rest by name."""
    order = targets_of(INDEX) if INDEX in project_files() else []
    documents = [path for path in project_files() if path.endswith(".md")]
    tabs = {"Home": [path for path in ("README.md", INDEX) if path in documents]}
    for section in SECTIONS:
        pages = [path for path in documents if path.startswith(f"docs/{section}/")]
        tabs[section.capitalize()] = sorted(
            pages, key=lambda page: (not page.endswith("/README.md"), order.index(page) if page in order else len(order))
        )
    others = [path for path in documents if not path.startswith("docs/") and path not in ("README.md", "ARCHITECTURE.md")]
    tabs["Design"] = ["ARCHITECTURE.md"] + [path for path in others if "/" in path and not path.startswith(".")]
    tabs["Project"] = [path for path in others if "/" not in path]
    return tabs


# The site's file for each path of the repository, and the reverse.
site_files: dict[str, File] = {}
paths: dict[str, str] = {}


def add_file(path: str, config: MkDocsConfig) -> None:
    # Documents and images keep their paths. Many web servers hide names that start with a dot.
    name = path if path.endswith((".md", ".css") + IMAGES) else SOURCES + re.sub(r"(^|/)\.", r"\1dot-", path) + ".md"
    site_files[path] = File(name, str(ROOT), config["site_dir"], use_directory_urls=False)
    paths[name] = path


def on_files(files: Files, config: MkDocsConfig) -> Files:
    """Replaces the content of docs/ with the pages of the navigation and everything that they link to."""
    tabs = navigation()
    config["nav"] = [{tab: [{title_of(page): page} for page in pages]} for tab, pages in tabs.items()]
    pending = [page for pages in tabs.values() for page in pages] + list(config["extra_css"])
    broken = []
    while pending:
        path = pending.pop()
        if path in site_files:
            continue
        add_file(path, config)
        for target in targets_of(path) if site_files[path].is_documentation_page() else ():
            if target in project_files() or files_in(target):
                pending.append(target)
            else:
                broken.append(f"{path}: no such file: {target}")
    if broken:
        raise PluginError("\n".join(sorted(broken)))
    theme = [file for file in files if not Path(file.abs_src_path).is_relative_to(config["docs_dir"])]
    return Files(theme + list(site_files.values()))


def on_nav(nav: Navigation, config: MkDocsConfig, files: Files) -> Navigation:
    nav.items.append(Link("Javadoc", "javadoc/index.html"))
    return nav


def on_page_read_source(page: Page, config: MkDocsConfig) -> str:
    """Gives MkDocs' own parser only the title, because on_page_content renders the page."""
    return "# " + title_of(paths[page.file.src_uri])


def render_code(renderer: object, tokens: list[Token], index: int, options: object, environment: object) -> str:
    try:
        lexer = get_lexer_by_name(tokens[index].info.strip())
    except ClassNotFound:
        lexer = TextLexer()
    return str(highlight(tokens[index].content, lexer, HtmlFormatter(wrapcode=True)))


PARSER.add_render_rule("fence", render_code)


def name_headings(tokens: list[Token]) -> TableOfContents:
    """Gives each heading the anchor that GitHub gives it, and returns the table of contents."""
    top: dict[str, Any] = {"level": 0, "children": []}
    open_entries = [top]
    counts: dict[str, int] = {}
    for heading, inline in zip(tokens, tokens[1:]):
        if heading.type != "heading_open":
            continue
        text = "".join(child.content for child in inline.children or () if child.type != "html_inline")
        anchor = re.sub(r"[^\w -]", "", text.lower()).replace(" ", "-")
        repeats = counts[anchor] = counts.get(anchor, -1) + 1
        heading.attrs["id"] = f"{anchor}-{repeats}" if repeats else anchor
        entry: dict[str, Any] = {"level": int(heading.tag[1]), "id": heading.attrs["id"], "name": escapeHtml(text), "children": []}
        while open_entries[-1]["level"] >= entry["level"]:
            open_entries.pop()
        open_entries[-1]["children"].append(entry)
        open_entries.append(entry)
    return get_toc(top["children"])


def on_page_content(html: str, page: Page, config: MkDocsConfig, files: Files) -> str:
    path = paths[page.file.src_uri]
    tokens = PARSER.parse(markdown_of(path))
    for token, attribute, target, fragment in local_links(path, tokens):
        token.attrs[attribute] = site_files[target].url_relative_to(page.file) + (f"#{fragment}" if fragment else "")
    page.toc = name_headings(tokens)
    return str(PARSER.renderer.render(tokens, PARSER.options, {}))


def on_post_build(config: MkDocsConfig) -> None:
    """Keeps the listings of source files out of the search."""
    file = Path(config["site_dir"], "search/search_index.json")
    index = json.loads(file.read_text(encoding="utf-8"))
    index["docs"] = [entry for entry in index["docs"] if not entry["location"].startswith(SOURCES)]
    file.write_text(json.dumps(index), encoding="utf-8")
