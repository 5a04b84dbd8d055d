"""Runs Zensical on a copy of the manual, and packs the site for the gateway. Usage: generate.py CHECKOUT WORK_DIRECTORY"""

import gzip
import hashlib
import json
import posixpath
import re
import shutil
import subprocess
import sys
import zipfile
from collections import Counter
from collections.abc import Iterator
from importlib.metadata import distribution
from itertools import pairwise
from pathlib import Path

from markdown_it import MarkdownIt
from pymdownx.slugs import slugify

HERE = Path(__file__).parent
CONTENTS = "docs/README.md"
FINDINGS = "docs/reference/ALERTS.md"
ERRORS = "docs/reference/ERRORS.md"
ICON = "admin-ui/src/main/resources/ui/icon.svg"
# The path of a relative link, without its anchor.
TARGET = re.compile(r"(?<=\]\()[^)#:\s]+(?=[)#])")


def resolve(page: str, target: str) -> str:
    """The path in the checkout that a link on a page refers to."""
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), target))


def place(source: str) -> str:
    """The path of a file in the site, whose root is docs/."""
    return "overview.md" if source == "README.md" else source.removeprefix("docs/")


def address(source: str) -> str:
    return place(source).replace("README.md", "index.md").replace(".md", ".html")


def adapt(page: str) -> str:
    """Rewrites the lists and the repeated headings of a page, so that Zensical renders them as GitHub does."""
    lines = page.split("\n")
    anchors: Counter[str] = Counter()
    for token, following in pairwise(MarkdownIt().parse(page)):
        if token.type == "list_item_open":
            # The blocks of an item need four spaces a level, and an empty line after the last one.
            first, end = token.map
            missing = " " * (3 - len(token.info + token.markup))
            lines[first + 1 : end] = [line and missing + line for line in lines[first + 1 : end]]
            if "" in lines[first : end - 1] and lines[end - 1]:
                lines[end - 1] += "\n"
        elif token.type == "heading_open":
            anchor = slugify(case="lower")("".join(part.content for part in following.children), "-")
            if anchors[anchor]:
                lines[token.map[0]] += f" {{#{anchor}-{anchors[anchor]}}}"
            anchors[anchor] += 1
    return "\n".join(lines)


def collect(checkout: Path) -> dict[str, bytes]:
    """The pages of docs/ and all files that links reach from them, by their paths in the site."""
    pending = [page.relative_to(checkout).as_posix() for page in checkout.glob("docs/**/*.md")]
    files: dict[str, bytes] = {}

    def relink(page: str, target: str) -> str:
        linked = resolve(page, target)
        if linked.startswith(("/", "../")) or not (checkout / linked).is_file():
            sys.exit(f"{page}: broken link: {target} is no file of the repository")
        pending.append(linked)
        return posixpath.relpath(place(linked), posixpath.dirname(place(page)) or ".")

    while pending:
        source = pending.pop()
        if place(source) not in files:
            content = (checkout / source).read_bytes()
            if source.endswith(".md"):
                # Every second part is code, which has no links.
                parts = re.split(r"(```.*?```|`[^`]*`)", content.decode(), flags=re.S)
                parts[::2] = [TARGET.sub(lambda link: relink(source, link[0]), part) for part in parts[::2]]
                content = adapt("".join(parts)).encode()
            files[place(source)] = content
    return files


def sidebar(contents: str) -> list:
    """A section for each heading of the contents page, with the pages linked below it. The introduction's other pages come first."""
    listed = {place(CONTENTS), place("README.md")}

    def new_pages(text: str) -> Iterator[str | dict]:
        for title, page in re.findall(r"\[([^\]]+)\]\(([^)#:]+\.md)\)", text):
            if page not in listed:
                listed.add(page)
                # A link in lower case continues a phrase, so the page's own heading names it.
                yield page if title[0].islower() else {title.replace("`", ""): page}

    introduction, *parts = re.split(r"^## (.+)$", contents, flags=re.M)
    sections = [{heading: pages} for heading, body in zip(parts[::2], parts[1::2]) if (pages := list(new_pages(body)))]
    return [{"Contents": place(CONTENTS)}, {"Overview": place("README.md")}, *new_pages(introduction), *sections]


def move_scripts_to_files(html: Path) -> None:
    """Lets the content security policy forbid inline scripts."""
    for page in list(html.rglob("*.html")):

        def move(script: re.Match) -> str:
            file = html / "assets" / f"inline.{hashlib.sha256(script[1].encode()).hexdigest()[:8]}.js"
            file.write_text(script[1], "utf-8")
            return f'<script src="{posixpath.relpath(file, page.parent)}"></script>'

        page.write_text(re.sub(r"<script>(.*?)</script>", move, page.read_text("utf-8"), flags=re.S), "utf-8")


def write_links(checkout: Path, html: Path) -> None:
    """Writes links.json, in which the web UI finds the section of a finding and the table row of an error."""
    findings = {}
    rows = re.findall(r"^\| \[.*?\]\((.*?)\) \|(.*?)\|", (checkout / FINDINGS).read_text("utf-8"), flags=re.M)
    for target, codes in rows:
        findings |= dict.fromkeys(re.findall(r"`(\w+)`", codes), address(resolve(FINDINGS, target)))

    page = html / address(ERRORS)
    row = re.compile(r"<tr>(\s*<td><code>(\w+)</code></td>)")
    text = page.read_text("utf-8")
    page.write_text(row.sub(r'<tr id="\2">\1', text), "utf-8")
    errors = {code: f"{address(ERRORS)}#{code}" for _, code in row.findall(text)}
    (html / "links.json").write_text(json.dumps({"findings": findings, "errors": errors}), "utf-8")


def pack(html: Path, archive: Path) -> None:
    """Each entry is compressed with gzip, as the gateway sends it. The archive has no times, so that packages are reproducible."""
    with zipfile.ZipFile(archive, "w") as entries:
        for file in sorted(path for path in html.rglob("*") if path.is_file()):
            entries.writestr(zipfile.ZipInfo(f"{file.relative_to(html)}.gz"), gzip.compress(file.read_bytes(), mtime=0))


def main(checkout: Path, work: Path) -> None:
    files = {f"pages/{name}": content for name, content in collect(checkout).items()}
    nav = sidebar(files[f"pages/{place(CONTENTS)}"].decode())
    files["zensical.yml"] = (HERE / "zensical.yml").read_bytes() + f"nav: {json.dumps(nav)}\n".encode()
    files["pages/assets/icon.svg"] = (checkout / ICON).read_bytes()
    licence = distribution("zensical-ui").read_text("licenses/LICENSE")
    files["pages/assets/THEME-LICENSE.txt"] = licence.encode()
    files |= {str(file.relative_to(HERE)): file.read_bytes() for file in HERE.glob("theme/**/*.*")}

    archive, stamp, html = work / "quorate-manual.zip", work / "stamp", work / "html"
    tools = [(HERE / name).read_bytes() for name in ("generate.py", "requirements.txt")]
    digest = hashlib.sha256(repr((sorted(files.items()), tools)).encode()).hexdigest()
    if archive.exists() and stamp.exists() and stamp.read_text() == digest:
        return
    stamp.unlink(missing_ok=True)
    archive.unlink(missing_ok=True)
    for directory in (work / "pages", work / "theme", html):
        if directory.exists():
            shutil.rmtree(directory)
    for name, content in files.items():
        (work / name).parent.mkdir(parents=True, exist_ok=True)
        (work / name).write_bytes(content)

    generator = [sys.executable, "-m", "zensical", "build", "--clean", "--strict", "--config-file", "zensical.yml"]
    if subprocess.run(generator, cwd=work).returncode != 0:
        sys.exit("the manual's site was not built; the messages above name its pages without docs/")
    # It is an example for a web server's error page, and has absolute links.
    (html / "404.html").unlink()
    move_scripts_to_files(html)
    write_links(checkout, html)
    pack(html, archive)
    stamp.write_text(digest)


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve())
