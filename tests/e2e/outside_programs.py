"""Programs that are compiled against an installed library, as a user's are."""
import subprocess
from pathlib import Path

from e2e import released_program


def released_library():
    """The build directory of release 0.3.0."""
    build = Path(released_program("example-accounts")).parents[1]
    subprocess.run(["cmake", "--build", build, "--target", "caucus_testing"], check=True, capture_output=True)
    return build


def compile_program(source, folder, build, compiler, *flags):
    subprocess.run(["cmake", "--install", build, "--component", "library", "--prefix", folder],
                   check=True, capture_output=True)
    library = subprocess.check_output(["pkg-config", "--cflags", "--libs", next(folder.rglob("caucus.pc"))])
    subprocess.run([compiler, "-std=c++23", *flags, source, "-o", folder / "node", *library.split()], check=True)
    return folder / "node"
