#!/usr/bin/env python3
"""Runs clang-tidy over sources and headers, and prints each finding once: tidy.py BUILD FILE...

BUILD is a configured unity build in which the target tidy-scope is built. Most of clang-tidy's time would go to the
headers of libraries. So the sources are read in their unity groups, the common headers are precompiled, and
tidy_scope.cc skips the libraries' code. A group that passed is checked again only after its input has changed.
"""
import hashlib
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from unity_groups import INCLUDE, with_headers

ROOT = Path(__file__).resolve().parent.parent
CONFIG = ROOT / ".clang-tidy"
# Warnings are the job of the builds. With modules, clang-tidy preprocesses everything again, in quadratic time.
FLAGS = ["-std=c++20", "-w", "-Xclang", "-fno-cxx-modules", f"-I{ROOT}", "-DBOOST_ASIO_SEPARATE_COMPILATION",
         "-DBOOST_ASIO_NO_DEPRECATED", f"-isystem{ROOT}/build/dependencies/usr/include"]
MORE_PRECOMPILED = ["boost/json.hpp", "boost/asio/co_spawn.hpp", "boost/asio/io_context.hpp", "boost/asio/ip/tcp.hpp",
                    "boost/asio/steady_timer.hpp", "fmt/ranges.h"]
BEFORE_FINDING = re.compile(r"^(?=\S.*:\d+:\d+: error: )", re.MULTILINE)


class Group(NamedTuple):
    files: list[Path]
    flags: list[str]


def compiled_groups(build: Path) -> list[Group]:
    groups = []
    for entry in json.loads((build / "compile_commands.json").read_text()):
        file = Path(entry["file"])
        names = INCLUDE.findall(file.read_text()) if file.parent.name == "Unity" else [file]
        arguments = shlex.split(entry["command"].replace(" -isystem ", " -isystem"))
        groups.append(Group([Path(name).resolve() for name in names],
                            [one for one in arguments if one.startswith(("-D", "-I", "-isystem"))]))
    return groups


def groups_of(files: set[Path], compiled: list[Group]) -> list[Group]:
    """Covers every file. A file that no group reads is checked alone, with the flags of the nearest source."""
    groups, left = [], set(files)
    for group in compiled:
        if chosen := [file for file in group.files if file in left]:
            groups.append(Group(chosen, group.flags))
            left.difference_update(*(with_headers(ROOT, file) for file in chosen))
    for file in sorted(left):
        nearest = max(compiled, key=lambda group: max(len(os.path.commonpath([file, one])) for one in group.files))
        groups.append(Group([file], nearest.flags))
    return sorted(groups, key=lambda group: -len(group.files))


class Linter:
    def __init__(self, build: Path, scratch: Path) -> None:
        self.plugin = build / "tools/libtidy-scope.so"
        self.passed = build / "tidy-passed"
        self.passed.mkdir(exist_ok=True)
        self.scratch = scratch
        self.precompiled = scratch / "headers.pch"
        headers = [build / "cmake/CMakeFiles/test_headers.dir/cmake_pch.hxx", *MORE_PRECOMPILED]
        (scratch / "headers.h").write_text("".join(f"#include <{header}>\n" for header in headers))
        subprocess.run(["clang++-19", *FLAGS, f"-fplugin={self.plugin}", "-fpch-instantiate-templates", "-xc++-header",
                        scratch / "headers.h", "-o", self.precompiled], check=True)

    def digest(self, group: Group) -> str:
        inputs = {CONFIG, self.plugin, Path(__file__)}.union(*(with_headers(ROOT, file) for file in group.files))
        return hashlib.sha256(repr(group).encode() + b"".join(file.read_bytes() for file in sorted(inputs))).hexdigest()

    def findings(self, group: Group) -> list[str]:
        digest = self.digest(group)
        if (self.passed / digest).exists():
            return []
        # Sources are concatenated instead of included, because some checks look only at the main file.
        lines = [(f"{file}:{number}", line) for file in group.files for number, line in
                 enumerate([f'#include "{file}"'] if file.suffix == ".h" else file.read_text().split("\n"), start=1)]
        joined = self.scratch / f"{digest}.cc"
        joined.write_text("\n".join(line for _, line in lines))
        run = subprocess.run(["clang-tidy-19", "--quiet", f"--config-file={CONFIG}", f"--load={self.plugin}", joined,
                              "--", *FLAGS, *group.flags, "-include-pch", self.precompiled],
                             capture_output=True, text=True, errors="replace")
        if run.returncode == 0:
            (self.passed / digest).touch()
            return []
        output = re.sub(re.escape(str(joined)) + r":(\d+)", lambda place: lines[int(place[1]) - 1][0], run.stdout)
        return BEFORE_FINDING.split(output)[1:] or [f"{group.files[0]}: clang-tidy failed:\n{output}{run.stderr}"]


def main(build: Path, files: set[Path]) -> int:
    if missing := sorted(str(file) for file in files if not file.is_file()):
        sys.exit(f"tidy.py: no such file: {', '.join(missing)}")
    groups = groups_of(files, compiled_groups(build))
    seen = set()
    jobs = int(os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL") or len(os.sched_getaffinity(0)))
    with tempfile.TemporaryDirectory() as scratch, ThreadPoolExecutor(jobs) as pool:
        for findings in pool.map(Linter(build, Path(scratch)).findings, groups) if groups else []:
            for finding in findings:
                if (headline := finding.partition("\n")[0]) not in seen:
                    seen.add(headline)
                    print(finding, end="", flush=True)
    print(f"clang-tidy: files: {len(files)}, findings: {len(seen)}")
    return 1 if seen else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]).resolve(), {Path(name).resolve() for name in sys.argv[2:]}))
