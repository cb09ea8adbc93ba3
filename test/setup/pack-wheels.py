"""Packs each package of this Python installation as a wheel, into the working directory. All of them are pure."""

import re
from importlib.metadata import distributions
from zipfile import ZipFile

WHEEL = "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
# conda-forge installs setuptools without a list of its files.
SETUPTOOLS_FILES = ["setuptools/**/*", "_distutils_hack/*", "distutils-precedence.pth"]

for package in distributions():
    root = package.locate_file("")
    stem = f"{re.sub(r'[-.]', '_', package.name)}-{package.version}"
    if package.name == "setuptools":
        paths = [path.relative_to(root) for pattern in SETUPTOOLS_FILES for path in root.glob(pattern)]
    else:
        paths = [path for path in package.files if not path.parts[0].endswith(("..", ".dist-info"))]
    files = {str(path): (root / path).read_bytes() for path in paths if path.suffix != ".pyc" and (root / path).is_file()}
    info = f"{stem}.dist-info"
    files[f"{info}/METADATA"] = package.read_text("METADATA") or package.read_text("PKG-INFO")
    files[f"{info}/entry_points.txt"] = package.read_text("entry_points.txt") or ""
    files[f"{info}/WHEEL"] = WHEEL
    files[f"{info}/RECORD"] = "".join(f"{name},,\n" for name in [*files, f"{info}/RECORD"])
    with ZipFile(f"{stem}-py3-none-any.whl", "w") as wheel:
        for name, contents in files.items():
            wheel.writestr(name, contents)
