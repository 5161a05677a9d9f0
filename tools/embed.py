"""Writes the C++ source that defines embedded_file() of harness/text/embedded_file.h.

embed.py OUTPUT FILE...
"""
import base64
import hashlib
import sys
from pathlib import Path


def case(file: Path) -> str:
    text = file.read_text(encoding="utf-8")
    sha256 = base64.b64encode(hashlib.sha256(text.encode()).digest()).decode()
    return f'  if (name == "{file.name}") return {{R"embedded({text})embedded", "{sha256}"}};\n'


Path(sys.argv[1]).write_text(f"""#include "harness/text/embedded_file.h"

ordeal::harness::EmbeddedFile ordeal::harness::embedded_file(std::string_view name) {{
{"".join(case(Path(name)) for name in sys.argv[2:])}  return {{}};
}}
""", encoding="utf-8")
