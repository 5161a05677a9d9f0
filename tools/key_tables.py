"""Turns the output of `ordeal schema KIND` into the manual's tables of keys.

A table lists the keys at one or more paths. Lists, and maps with names of the user's choice, are left out of a path.

.                   the top-level keys
members.list        the keys of that section
members.list/node   the keys of members.list.node, shown as node.KEY
-transfer           omits the keys that are described as in that section
"""
import re
from collections.abc import Iterator
from itertools import groupby
from typing import Any

Schema = dict[str, Any]
MOST_WORDS = 6  # in the column for the type


def forms(node: Schema, root: Schema) -> list[Schema]:
    """The alternatives for a value, without null and the booleans that stand for words."""
    if "anyOf" in node:
        return [form for one in node["anyOf"] for form in forms(one, root)]
    if reference := node.get("allOf", [{}])[0].get("$ref"):
        _, group, name = reference.split("/")
        return forms(root[group][name], root)
    return [] if node.get("deprecated") or node.get("type") == "null" else [node.get("else", node)]


def keys_in(node: Schema, root: Schema) -> Iterator[tuple[str, Schema]]:
    for form in forms(node, root):
        yield from ((name, key) for name, key in form.get("properties", {}).items() if "$comment" in key)
        if inner := form.get("items") or form.get("additionalProperties"):
            yield from keys_in(inner, root)


def keys_at(path: str, root: Schema) -> list[tuple[str, Schema]]:
    keys = list(keys_in(root, root))
    for name in re.findall(r"[^./]+", path):
        keys = list(keys_in(dict(keys)[name], root))
    return keys


def type_text(node: Schema, root: Schema) -> str:
    def text(form: Schema) -> str:
        if "enum" in form:
            return ", ".join(f"`{word}`" for word in form["enum"]) if len(form["enum"]) <= MOST_WORDS else "name"
        if "maximum" in form:
            return " to ".join(f"{end:,}" for end in sorted({form["minimum"], form["maximum"]}))
        if "items" in form:
            item = type_text(form["items"], root)
            return f"list of {item}" if item.startswith("`") and len(forms(node, root)) == 1 else "list"
        return str(form.get("title", "map"))
    return " or ".join(dict.fromkeys(text(form) for form in forms(node, root)))


def help_and_default(key: Schema) -> tuple[str, str]:
    found = re.fullmatch(r"(.*) \((?:default: (.*)|(required))\)", key["$comment"])
    return (found[1], found[2] or found[3]) if found else (key["$comment"], "")


def rows_at(root: Schema, paths: list[str]) -> Iterator[tuple[str, str, str, str]]:
    """The name, type, default and description of each key."""
    seen = {(name, key["$comment"]) for path in paths if path[0] == "-" for name, key in keys_at(path[1:], root)}
    for path in (path for path in paths if path[0] != "-"):
        prefix = path.partition("/")[2] + "." if "/" in path else ""
        for name, key in keys_at(path, root):
            if (name, key["$comment"]) not in seen:
                seen.add((name, key["$comment"]))
                text, default = help_and_default(key)
                yield f"`{prefix}{name}`", type_text(key, root), default, text


def with_default(text: str, default: str) -> str:
    if not default:
        return text
    return f"{text} ({default})" if default.startswith("required") else f"{text} (default: {default})"


def table(root: Schema, paths: list[str]) -> str:
    """Adjacent keys that differ only in name share a row. Defaults get a column only if most rows have one."""
    header = ["Key", "Type", "Default", "Description"]
    rows = [[", ".join(row[0] for row in alike), *cells]
            for cells, alike in groupby(rows_at(root, paths), key=lambda row: row[1:])]
    if 2 * sum(default not in ("", "required") for _, _, default, _ in rows) <= len(rows):
        header.remove("Default")
        rows = [[names, kind, with_default(text, default)] for names, kind, default, text in rows]
    lines = [f"| {' | '.join(cells)} |" for cells in (header, *rows)]
    return "\n".join([lines[0], "|---" * len(header) + "|", *lines[1:]])


def undocumented(root: Schema, manual: str) -> set[str]:
    """The keys whose description does not occur in the manual."""
    keys = [key for section in (root, *root["definitions"].values()) for key in keys_in(section, root)]
    return {f"{name} ({text})" for name, key in keys if not (text := help_and_default(key)[0]) or text not in manual}
