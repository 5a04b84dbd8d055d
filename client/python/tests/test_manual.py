import re
import subprocess
import sys
from importlib.metadata import version
from pathlib import Path
from xml.etree import ElementTree

from fakes import PATIENCE

import quorate

ROOT = Path(__file__).parents[3]


def test_the_tutorial_prints_what_it_says(quorate_tenant, capsys, monkeypatch):
    for kind in (quorate.Client, quorate.AsyncClient):
        monkeypatch.setitem(kind.__init__.__kwdefaults__, "timeout", PATIENCE)
    tutorial = (ROOT / "docs/using/PYTHON.md").read_text().split("\n## Tutorial\n")[1]
    code = "".join(re.findall(r"```python\n(.*?)```", tutorial, re.DOTALL))
    exec(code, {})
    assert capsys.readouterr().out.splitlines() == re.findall(r"# prints (.*)", code) != []


def test_generated_grpc_stubs_can_be_imported_beside_the_library(tmp_path):
    stubs = tmp_path / "quorate" / "v1"
    stubs.mkdir(parents=True)
    (stubs / "kv_pb2.py").touch()
    code = "import quorate.v1.kv_pb2; from quorate import Client"
    subprocess.run([sys.executable, "-c", code], cwd=tmp_path, check=True)


def test_the_library_has_the_version_of_the_product():
    product = ElementTree.parse(ROOT / "pom.xml").findtext("{*}version")
    assert version("quorate") == product.replace("-SNAPSHOT", ".dev0")
