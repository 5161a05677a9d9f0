#!/usr/bin/env python3
"""Runs ./quickstart.sh on imitated machines. Every program that could change the real machine is a mock."""
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
MOCKS = {
    "uname": "echo Linux",
    "id": "echo 1000",
    "nproc": "echo 16",
    "df": "echo 100000",
    "sudo": '"$@"',
    "unshare": "",
    "cmake": 'echo "jobs: $CMAKE_BUILD_PARALLEL_LEVEL."',
    "dpkg-deb": "",
    "dpkg-query": 'case " $MISSING " in *" $3 "*) ;; *) echo install ok installed ;; esac',
    "apt-get": """case $* in
        update*) exit ${UPDATE_STATUS:-0} ;;
        *--simulate*libzydis-dev*) echo "E: Unable to locate package libzydis-dev"; exit 100 ;;
        *--simulate*libssl-dev*) printf 'Remv precious [1]\\nInst libssl-dev (3)\\nInst libssl3 (3)\\n' ;;
        esac""",
    "cat": """case $1 in
        /proc/meminfo) echo "MemAvailable:   $((${GIB:-64} << 20)) kB" ;;
        /sys/fs/cgroup/*) echo max $CGROUP_LIMIT ;;
        "/proc/sys/${SETTING%=*}") echo "${SETTING#*=}" ;;
        esac""",
}


class Quickstart(unittest.TestCase):
    def setUp(self):
        self.clone = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="a clone ")))
        shutil.copy(ROOT / "quickstart.sh", self.clone)
        shutil.copytree(ROOT / "tools", self.clone / "tools")
        for directory in "path", "build/release/bin":
            (self.clone / directory).mkdir(parents=True)
        (self.clone / "build/release/bin/ordeal").write_text('#!/bin/sh\necho "$@"')
        (self.clone / "build/release/bin/ordeal").chmod(0o755)
        for program in "bash dirname du env grep mkdir rm sed tail xargs".split():
            (self.clone / "path" / program).symlink_to(shutil.which(program))
        for program, script in MOCKS.items():
            self.mock(program, script)

    def mock(self, program, script):
        file = self.clone / "path" / program
        file.write_text(f'#!/bin/sh\necho {program} "$@" >>"{self.clone}/calls"\n{script}\n')
        file.chmod(0o755)

    def expect(self, exit_code, text, **machine):
        """Returns the calls of the mocks."""
        (self.clone / "calls").write_text("")
        run = subprocess.run([self.clone / "quickstart.sh"], env={"PATH": self.clone / "path", **machine}, text=True,
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(run.returncode, exit_code, run.stdout)
        self.assertIn(text, run.stdout)
        self.output = run.stdout
        return (self.clone / "calls").read_text()

    def test_a_prepared_machine_needs_no_privilege(self):
        self.assertNotRegex(self.expect(0, "run configs/quickstart.yaml"), "sudo|apt-get")

    def test_a_conflicting_package_is_unpacked_once_and_the_others_are_installed(self):
        calls = self.expect(0, "would remove other packages: libssl-dev", MISSING="ccache libssl-dev")
        self.assertIn("apt-get install --yes --no-remove --no-install-recommends ccache\n", calls)
        self.assertRegex(calls, "apt-get download .* libssl-dev libssl3\ndpkg-deb --extract .* build/dependencies\n")
        self.assertNotIn("apt-get", self.expect(0, "run configs", MISSING="libssl-dev"))

    def test_a_broken_package_source_is_only_a_warning(self):
        self.assertIn("install --yes", self.expect(0, "apt-get update failed", MISSING="ccache", UPDATE_STATUS="100"))

    def test_nothing_is_installed_if_a_package_is_unavailable(self):
        self.assertNotIn("--yes", self.expect(1, "Unable to locate package", MISSING="ccache libzydis-dev"))

    def test_without_sudo_the_command_for_root_is_printed(self):
        (self.clone / "path/sudo").unlink()
        self.expect(1, "As root: apt-get install --no-remove --no-install-recommends ccache", MISSING="ccache")

    def test_without_apt_the_packages_are_named_only_if_cmake_fails(self):
        (self.clone / "path/apt-get").unlink()
        self.expect(0, "run configs/quickstart.yaml")
        self.mock("cmake", "exit 1")
        self.expect(1, "sudo pacman -S --needed gcc")
        (self.clone / "path/cmake").unlink()
        self.expect(1, "sudo dnf install gcc-c++")

    def test_another_operating_system_is_rejected_first(self):
        self.mock("uname", "echo Darwin")
        self.assertNotRegex(self.expect(1, "needs Linux, but this system is Darwin"), "cmake|dpkg")

    def test_a_full_disk_is_reported_before_the_build(self):
        self.mock("df", "echo ' 300'")
        self.assertNotIn("cmake", self.expect(1, "only 300 MiB are free"))

    def test_a_missing_sandbox_gets_its_remedy_first_and_then_a_run(self):
        self.mock("unshare", "exit 1")
        for setting, remedy in [("user/max_user_namespaces=0", "user.max_user_namespaces=15000"),
                                ("kernel/unprivileged_userns_clone=0", "unprivileged_userns_clone=1"),
                                ("kernel/apparmor_restrict_unprivileged_userns=1", "unprivileged_userns=0"),
                                ("", "--privileged")]:
            self.expect(0, "run configs/quickstart.yaml", SETTING=setting)
            self.assertLess(self.output.index(remedy), self.output.index("jobs:"))

    def test_the_compilers_fit_into_the_memory(self):
        for machine, jobs in [({}, 16), ({"GIB": "8"}, 3), ({"GIB": "1"}, 1), ({"CGROUP_LIMIT": str(6 << 30)}, 2),
                              ({"GIB": "8", "CMAKE_BUILD_PARALLEL_LEVEL": "9"}, 9)]:
            self.expect(0, f"jobs: {jobs}.", **machine)


if __name__ == "__main__":
    unittest.main()
