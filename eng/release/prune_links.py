"""Turns the links of a release folder's pages into plain text where their targets exist only in a checkout."""
import re
import sys
from pathlib import Path

RELATIVE_LINK = re.compile(r"\[([^\[\]]+)\]\(([\w./@-]+)(?:#[^)]*)?\)")


def prune(page: Path) -> None:
    def replace(link: re.Match[str]) -> str:
        return link[0] if (page.parent / link[2]).exists() else link[1]
    page.write_text(RELATIVE_LINK.sub(replace, page.read_text("utf-8")), "utf-8")


if __name__ == "__main__":
    for path in Path(sys.argv[1]).rglob("*.md"):
        prune(path)
