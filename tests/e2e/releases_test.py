#!/usr/bin/env python3
"""The examples and outside programs of release 0.3.0, from the git history, work with this build."""
import os
import subprocess
import sys

from e2e import BUILD, ROOT, ProcessTest, skips

RELEASE = "344d47dc"
PROJECT = """cmake_minimum_required(VERSION 4.4)
project(released_programs CXX)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
foreach(name pure group replicated)
  add_subdirectory(tests/meta/outside/${name})
endforeach()
find_package(caucus REQUIRED)
file(GLOB examples apps/examples/*.cpp)
list(FILTER examples EXCLUDE REGEX "/shop.cpp$") # Its workflow needs the step in the changelog.
foreach(source ${examples})
  get_filename_component(name ${source} NAME_WE)
  add_executable(example-${name} ${source})
  target_link_libraries(example-${name} caucus::caucus)
endforeach()
"""


class Releases(ProcessTest):
    def setUp(self):
        super().setUp()
        if subprocess.run(["git", "-C", ROOT, "cat-file", "-e", RELEASE], check=False).returncode != 0:
            self.skipTest("the history doesn't have the release")

    def output_of(self, *command, **options):
        done = subprocess.run(list(map(str, command)), capture_output=True, text=True, check=False, **options)
        self.assertEqual(done.returncode, 0, (done.stdout + done.stderr)[-3000:])
        return done.stdout

    def test_its_programs_compile_and_run(self):
        prefix, source, build = (self.directory / name for name in ("prefix", "source", "build"))
        self.output_of("cmake", "--install", BUILD, "--component", "library", "--prefix", prefix)
        self.output_of("git", "-C", ROOT, "archive", "--prefix=source/", "-o", f"{source}.tar", RELEASE,
                       "apps/examples", "tests/meta/outside", "tests/e2e", "tests/support", "scripts")
        self.output_of("tar", "-xf", f"{source}.tar", "-C", self.directory)
        (source / "CMakeLists.txt").write_text(PROJECT)
        self.output_of("cmake", "-S", source, "-B", build, f"-DCMAKE_PREFIX_PATH={prefix}")
        self.output_of("cmake", "--build", build, "-j", 2)
        self.assertEqual(self.output_of(build / "bin/outside_pure"), "committed hello\n")
        self.assertIn("committed 5", self.output_of(build / "bin/outside_group", build / "data"))
        for cents in "100", "200":
            self.assertIn(cents, self.output_of(build / "bin/outside_replicated", cwd=build))
        self.output_of(sys.executable, source / "tests/e2e/examples_test.py",
                       env={**os.environ, "CAUCUS_BUILD_DIR": str(build)})


if __name__ == "__main__":
    skips.main()
