"""What runs on a database server works with the Python of Oracle's images, 3.9."""

import ast
import subprocess
import sys

from lab.core.settings import PROJECT

FOLDER = PROJECT / "lab" / "services" / "array"
ON_THE_SERVER = {
    "",
    "__main__",
    "console",
    "export",
    "log",
    "loop_device",
    "meter",
    "paths",
    "settings",
    "systemd",
    "wire",
}


def test_database_server_modules_are_self_contained_and_fit_python_3_9() -> None:
    program = "import sys, lab.services.array.__main__; print(*sys.modules)"
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=True, cwd=PROJECT)
    loaded = {
        name.removeprefix("lab.services.array").removeprefix(".")
        for name in done.stdout.split()
        if name.startswith("lab.services.array")
    }
    assert loaded <= ON_THE_SERVER
    for name in loaded:
        text = (FOLDER / f"{name or '__init__'}.py").read_text()
        ast.parse(text, feature_version=(3, 9))
        for newer in (
            "StrEnum",
            "strict=",
            "match ",
            "except TimeoutError",
            "asyncio.timeout(",
            "TaskGroup",
            "[bytes |",
        ):
            assert newer not in text, f"{name}: {newer}"
