"""The package's modules import each other without cycles, even for types."""

import ast
from collections.abc import Iterator
from graphlib import CycleError, TopologicalSorter
from importlib.util import resolve_name
from pathlib import Path

import pytest

import etalon


def imported_names(source: str, package: str) -> Iterator[str]:
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            origin = resolve_name("." * node.level + (node.module or ""), package)
            yield from (f"{origin}.{alias.name}" for alias in node.names)


def import_graph(root: Path) -> dict[str, set[str]]:
    """Maps each module of a package to the modules that its imports run."""
    files = {
        ".".join(path.relative_to(root.parent).with_suffix("").parts).removesuffix(".__init__"): path
        for path in root.rglob("*.py")
    }
    graph: dict[str, set[str]] = {module: set() for module in files}
    for module, path in files.items():
        package = ".".join(path.parent.relative_to(root.parent).parts)
        for name in imported_names(path.read_text(encoding="utf-8"), package):
            found = sorted((it for it in files if f"{name}.".startswith(f"{it}.")), key=len)
            # An import also runs the packages around its target, apart from those around the importer.
            graph[module].update(found[-1:], (it for it in found if not f"{package}.".startswith(f"{it}.")))
    return graph


def test_the_package_has_no_import_cycle() -> None:
    graph = import_graph(Path(etalon.__file__).parent)
    assert "etalon.errors" in graph["etalon.verify.faults"]
    TopologicalSorter(graph).prepare()


@pytest.mark.parametrize(
    "line", ["if TYPE_CHECKING: from .inner import A", "from .inner.leaf import B", "import planted.inner"]
)
def test_a_planted_cycle_is_found(tmp_path: Path, line: str) -> None:
    root = tmp_path / "planted"
    (root / "inner").mkdir(parents=True)
    sources = {"__init__": "", "errors": line, "inner/__init__": "from ..errors import C", "inner/leaf": ""}
    for name, source in sources.items():
        (root / f"{name}.py").write_text(source)
    with pytest.raises(CycleError):
        TopologicalSorter(import_graph(root)).prepare()
