#!/usr/bin/env python3
"""The quickstart's package list must be enough to configure the build, whatever else this machine has installed.

CMake may search only a tree of links to the files of these packages and their dependencies.
"""
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]


def output_of(*command):
    return subprocess.run(command, cwd=ROOT, check=True, stdout=subprocess.PIPE, text=True).stdout


def names_in(field):
    return re.findall(r"(?:^|[,|]) *([\w.+-]+)", field)


def with_dependencies(packages):
    """Of alternative dependencies, takes the first that is installed."""
    fields = "${db:Status-Status};${Package};${binary:Package};${Provides};${Pre-Depends},${Depends}\n"
    providers = {}
    for line in output_of("dpkg-query", "--show", "--showformat", fields).splitlines():
        status, name, full_name, provides, depends = line.split(";")
        if status == "installed":
            if name not in providers or not providers[name][0].startswith(name + ":"):
                providers[name] = full_name, depends
            for alias in names_in(provides):
                providers.setdefault(alias, (full_name, depends))
    found, wanted = set(), list(packages)
    while wanted:
        installed = [providers[name] for name in names_in(wanted.pop()) if name in providers]
        if installed and installed[0][0] not in found:
            found.add(installed[0][0])
            wanted += installed[0][1].split(",")
    return found


class BuildPackages(unittest.TestCase):
    def configure_with(self, packages):
        for file in output_of("dpkg-query", "--listfiles", *with_dependencies(packages)).splitlines():
            link = self.machine + file
            if file.startswith("/") and not os.path.lexists(link) and os.path.isfile(file):
                os.makedirs(os.path.dirname(link), exist_ok=True)
                os.symlink(file, link)
        only = [f"-DCMAKE_FIND_ROOT_PATH_MODE_{kind}=ONLY" for kind in ("PROGRAM", "LIBRARY", "INCLUDE", "PACKAGE")]
        return subprocess.run(["cmake", "--preset=release", f"-B{self.machine}/build", *only,
                               "-DCMAKE_CXX_COMPILER=/usr/bin/g++",  # CMake forgets all settings if this path changes
                               f"-DCMAKE_FIND_ROOT_PATH={self.machine};{ROOT}/build/dependencies"],
                              env={"PATH": f"{self.machine}/conda/bin:/usr/bin:/bin"}, cwd=ROOT, text=True,
                              capture_output=True)

    def test_they_configure_the_build_also_beside_conda_and_half_of_googletest(self):
        self.machine = self.enterContext(tempfile.TemporaryDirectory())
        foreign = Path(self.machine, "conda/lib/cmake/fmt/fmt-config.cmake")
        foreign.parent.mkdir(parents=True)
        foreign.write_text('message(FATAL_ERROR "a library was taken from a prefix on PATH")')
        packages = output_of("bash", "-c", 'source tools/packages.sh; echo "${build_packages[@]}"').split()
        packages.append("coreutils")  # every Debian has it

        incomplete = self.configure_with(set(packages) - {"libyaml-cpp-dev"})
        self.assertIn('provided by "yaml-cpp"', " ".join(incomplete.stderr.split()), "the test must notice a gap")
        for more in packages, ["libgtest-dev"]:
            complete = self.configure_with(more)
            self.assertEqual(complete.returncode, 0, complete.stderr)
            self.assertIn("no tests are built", complete.stdout)


if __name__ == "__main__":
    if not shutil.which("apt-get"):
        print("skipped: the package list is for Debian and Ubuntu")
        sys.exit(77)
    unittest.main()
