#!/usr/bin/env python3
"""Follows the tutorial as a reader would, in one shell session: tutorial_test.py ORDEAL

A `yaml` block that begins with "# NAME" is saved as that file. A `diff` block must be part of fix.patch. In a `console`
block, each "$ " line is run. It must exit with 0, or with N if <!-- exit code N --> precedes the block, and print the
text that is shown below it. "[...]" stands for omitted output, and numbers may differ.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

TUTORIAL = Path(__file__).resolve().parent.parent / "docs" / "tutorial"
BLOCK = re.compile(r"^(?:<!-- exit code (\d+) -->\n+)?```(\w+)\n(.*?)^```", re.DOTALL | re.MULTILINE)
SKIPPED = 77


def require_sandbox(ordeal: Path) -> None:
    """Applies the rule of nemesis/inject/testing/machine_needs.h."""
    doctor = subprocess.run([ordeal, "doctor"], capture_output=True, text=True)
    if doctor.returncode == 0:
        return
    missing = re.search(r"^MISSING.*", doctor.stdout, re.MULTILINE)
    if not missing or "CRASHED" in doctor.stdout or os.environ.get("ORDEAL_REQUIRE_SANDBOX") == "1":
        sys.exit(f"ordeal doctor failed:\n{doctor.stdout}{doctor.stderr}")
    print(f"skipped: ordeal doctor: {missing[0]}")
    sys.exit(SKIPPED)


def run(shell: "subprocess.Popen[str]", command: str) -> tuple[int, str]:
    assert shell.stdin and shell.stdout
    print(f'{{ {command}\n}} </dev/null 2>&1; printf "\\0%d\\n" $?', file=shell.stdin, flush=True)
    output = ""
    for line in shell.stdout:
        text, finished, code = line.partition("\0")
        output += text
        if finished:
            return int(code), output
    sys.exit(f"the shell exited during: {command}")


def normalized(text: str) -> str:
    return " ".join(re.sub(r"\d[\d.,]*", "0", text).split())


def follow(shell: "subprocess.Popen[str]", transcript: str, expected_code: int) -> None:
    for entry in re.split(r"^\$ ", transcript, flags=re.MULTILINE)[1:]:
        command, _, shown = entry.partition("\n")
        code, output = run(shell, command)
        print(f"$ {command}\n{output}", flush=True)
        if "this build lacks the simulator" in output and os.environ.get("ORDEAL_REQUIRE_SANDBOX") != "1":
            print("skipped: the last chapter, because this build lacks the simulator")
            sys.exit(SKIPPED)
        if code != expected_code:
            sys.exit(f"expected exit code {expected_code}, got {code}")
        for part in shown.split("[...]"):
            if normalized(part) not in normalized(output):
                sys.exit(f"the output lacks:\n{part}")


def main(ordeal: Path) -> None:
    require_sandbox(ordeal)
    blocks = [block for chapter in sorted(TUTORIAL.glob("*.md")) for block in BLOCK.findall(chapter.read_text())]
    assert any(language == "console" for _, language, _ in blocks)
    with tempfile.TemporaryDirectory() as directory:
        clone = Path(directory) / "ordeal"
        shutil.copytree(TUTORIAL, clone / "docs" / "tutorial")
        (clone / "build" / "release").mkdir(parents=True)
        (clone / "build" / "release" / "bin").symlink_to(ordeal.parent)
        with subprocess.Popen(["bash"], cwd=clone, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as shell:
            for code, language, text in blocks:
                if language == "console":
                    follow(shell, text, int(code or 0))
                elif language == "diff":
                    assert text in (TUTORIAL / "fix.patch").read_text(), text
                elif language == "yaml" and (name := re.match(r"# (\S+)\n", text)):
                    Path(run(shell, "pwd")[1].strip(), name[1]).write_text(text)


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve())
