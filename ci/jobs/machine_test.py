#!/usr/bin/env python3
"""How much memory a job may take, on machines and in containers made of files."""
import pathlib
import tempfile
import unittest

import machine

GB = 2**30


class MemoryTest(unittest.TestCase):
    def left(self, **files):
        """In GB, where the system has these files; __ in a name is a /, and _dot_ a dot."""
        with tempfile.TemporaryDirectory() as folder:
            for name, text in files.items():
                path = pathlib.Path(folder, name.replace("__", "/").replace("_dot_", "."))
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(text)
            left = machine.memory_left(pathlib.Path(folder))
            return left if left is None else left / GB

    MACHINE = {"proc__meminfo": f"MemTotal: 99 kB\nMemAvailable: {16 * 2**20} kB\n"}

    def test_a_machine(self):
        self.assertEqual(self.left(**self.MACHINE), 16)
        self.assertEqual(self.left(**self.MACHINE, proc__self__cgroup="0::/user.slice\n",
                                   sys__fs__cgroup__memory_dot_stat="anon 5\n"), 16)
        self.assertIsNone(self.left())

    def test_a_container_of_version_2_has_what_it_does_not_use(self):
        group = {"proc__self__cgroup": "0::/\n", "sys__fs__cgroup__memory_dot_max": f"{4 * GB}\n",
                 "sys__fs__cgroup__memory_dot_current": f"{3 * GB}\n"}
        self.assertEqual(self.left(**self.MACHINE, **group), 1)
        files = f"anon 1\ninactive_file {GB}\n"
        self.assertEqual(self.left(**self.MACHINE, **group,
                                   sys__fs__cgroup__memory_dot_stat=files), 2)

    def test_the_least_of_all_groups_above_counts(self):
        group = {"proc__self__cgroup": "0::/a/b\n",
                 "sys__fs__cgroup__a__b__memory_dot_max": "max\n",
                 "sys__fs__cgroup__a__b__memory_dot_current": "0\n",
                 "sys__fs__cgroup__a__memory_dot_max": f"{5 * GB}\n",
                 "sys__fs__cgroup__a__memory_dot_current": "0\n"}
        self.assertEqual(self.left(**self.MACHINE, **group), 5)

    def test_a_container_of_version_1_is_named_by_the_path_of_its_host(self):
        group = {"proc__self__cgroup": "5:cpu,cpuacct:/docker/1\n4:memory:/docker/1\n",
                 "sys__fs__cgroup__memory__memory_dot_limit_in_bytes": f"{2 * GB}\n",
                 "sys__fs__cgroup__memory__memory_dot_usage_in_bytes": f"{GB}\n"}
        self.assertEqual(self.left(**self.MACHINE, **group), 1)

    def test_no_limit_of_version_1_is_a_large_number(self):
        group = {"proc__self__cgroup": "4:memory:/\n",
                 "sys__fs__cgroup__memory__memory_dot_limit_in_bytes": "9223372036854771712\n",
                 "sys__fs__cgroup__memory__memory_dot_usage_in_bytes": "0\n"}
        self.assertEqual(self.left(**self.MACHINE, **group), 16)


class CompilersTest(unittest.TestCase):
    def test_there_is_always_one(self):
        self.assertIn(machine.compilers(), range(1, machine.cores() + 1))


if __name__ == "__main__":
    unittest.main()
