"""Prints the facts of the Python client as JSON. It parses the sources, so it needs none of their dependencies.

Usage: python3 python.py FOLDER, where FOLDER contains the package `etalon`.
"""

import ast
import json
import sys
from functools import cache
from pathlib import Path

ROOT = Path(sys.argv[1])
PUBLIC_MODULES = ["etalon", "etalon.verify", "etalon.statements", "etalon.generated.contracts"]
PUBLIC_DUNDERS = ["__init__", "__enter__", "__exit__", "__aenter__", "__aexit__", "__iter__", "__call__"]
FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)


@cache
def names_in(module):
    """Returns the definitions of a module by name. An import from the package is the pair of module and name."""
    path = ROOT.joinpath(*module.split("."))
    package = module.split(".") if path.is_dir() else module.split(".")[:-1]
    names = {}
    for node in ast.parse((path / "__init__.py" if path.is_dir() else path.with_suffix(".py")).read_bytes()).body:
        if isinstance(node, ast.ImportFrom) and node.level > 0 and node.module:
            source = ".".join([*package[: len(package) + 1 - node.level], node.module])
            names |= {it.asname or it.name: (source, it.name) for it in node.names}
        elif isinstance(node, (ast.ClassDef, *FUNCTIONS)):
            names[node.name] = node
        elif isinstance(node, (ast.Assign, ast.AnnAssign)):
            names[ast.unparse(node.targets[0] if isinstance(node, ast.Assign) else node.target)] = node.value
    return names


def resolve(module, name):
    """Returns the module that defines a name, and the definition. That is None for a name from outside the package."""
    found = names_in(module).get(name)
    return resolve(*found) if isinstance(found, tuple) else (module, found)


def cases(module, node):
    """Returns the alternatives of a type, so that `Sequence[A | B]` includes `Sequence[A]`."""
    if isinstance(node, ast.Constant) and isinstance(node.value, str):
        return cases(module, ast.parse(node.value, mode="eval").body)
    if isinstance(node, ast.BinOp):
        return cases(module, node.left) + cases(module, node.right)
    if isinstance(node, ast.Name) and isinstance(resolve(module, node.id)[1], (ast.Subscript, ast.BinOp)):
        return cases(*resolve(module, node.id))
    if isinstance(node, ast.Subscript):
        outer, items = ast.unparse(node.value), getattr(node.slice, "elts", [node.slice])
        if outer == "Literal":
            return [ast.unparse(it) for it in items]
        if len(items) == 1:
            return [f"{outer}[{it}]" for it in cases(module, items[0])]
    return [ast.unparse(node).replace(" ", "")]


def typed(trait, module, node):
    return [] if node is None else [f"{trait}={'|'.join(sorted(cases(module, node)))}"]


def parameter(subject, module, name, annotation, default, position=None):
    traits = ["required" if default is None else f"default={ast.unparse(default)}"]
    traits += [] if position is None else [f"position={position}"]
    return f"{subject} ({name})", traits + typed("accepts", module, annotation)


def function_facts(subject, module, node):
    decorators = [ast.unparse(it) for it in node.decorator_list]
    if {"property", "cached_property"} & {*decorators}:
        yield subject, ["attribute", *typed("type", module, node.returns)]
        return
    kinds = ["async" if isinstance(node, ast.AsyncFunctionDef) else "def"]
    kinds += ["static"] if {"staticmethod", "classmethod"} & {*decorators} else []
    yield subject, kinds + typed("returns", module, node.returns)
    args = node.args
    places = [it for it in args.posonlyargs + args.args if it.arg not in ("self", "cls")]
    defaults = [None] * (len(places) - len(args.defaults)) + args.defaults
    for position, (it, default) in enumerate(zip(places, defaults), 1):
        yield parameter(subject, module, it.arg, it.annotation, default, position)
    for it, default in zip(args.kwonlyargs, args.kw_defaults):
        yield parameter(subject, module, it.arg, it.annotation, default)


def default_of(value):
    """Returns the default of a field of a dataclass, or None."""
    if not (isinstance(value, ast.Call) and ast.unparse(value.func) == "field"):
        return value
    return next((it.value for it in value.keywords if it.arg.startswith("default")), None)


def class_facts(subject, module, node, hidden=()):
    """Yields the members of a class, and those of its bases. `hidden` are the methods that a subclass replaces."""
    bases = [ast.unparse(getattr(it, "value", it)) for it in node.bases]
    yield subject, ["class", *(f"extends={it}" for it in bases if not it.startswith("_"))]
    methods = {it.name: it for it in node.body if isinstance(it, FUNCTIONS)}
    for name, method in methods.items():
        if name not in hidden and (name in PUBLIC_DUNDERS or not name.startswith("_")):
            yield from function_facts(f"{subject} .{name}", module, method)
    for it in ast.walk(methods.get("__init__", ast.Pass())):
        if isinstance(it, ast.Attribute) and isinstance(it.ctx, ast.Store) and not it.attr.startswith("_"):
            yield f"{subject} .{it.attr}", ["attribute"]
    fields = [it for it in node.body if isinstance(it, ast.AnnAssign)]
    for it in fields:
        if not it.target.id.startswith("_"):
            yield f"{subject} .{it.target.id}", ["attribute", *typed("type", module, it.annotation)]
    if "NamedTuple" in bases:
        # Programs unpack a tuple, so a further field breaks them.
        yield subject, [f"length={len(fields)}"]
    if "NamedTuple" in bases or any("dataclass" in ast.unparse(it) for it in node.decorator_list):
        yield f"{subject} .__init__", ["def", "returns=None"]
        for position, it in enumerate(fields, 1):
            yield parameter(f"{subject} .__init__", module, it.target.id, it.annotation, default_of(it.value), position)
    for base in bases:
        source, definition = resolve(module, base)
        if definition is not None:
            yield from facts(subject, source, definition, [*hidden, *methods])


def facts(subject, module, node, hidden=()):
    if isinstance(node, ast.ClassDef):
        yield from class_facts(subject, module, node, hidden)
    elif isinstance(node, FUNCTIONS):
        yield from function_facts(subject, module, node)
    elif isinstance(node, ast.Call) and ast.unparse(node.func) == "TypedDict":
        yield subject, ["class"]
        for key, annotation in zip(node.args[1].keys, node.args[1].values, strict=True):
            is_marked = ast.unparse(annotation).startswith("NotRequired[")
            required = [] if is_marked else ["required"]
            accepts = typed("accepts", module, annotation.slice if is_marked else annotation)
            yield f"{subject} .{key.value}", required + accepts
    else:
        yield subject, []


def public_facts(module):
    names = names_in(module)
    own = [name for name, it in names.items() if not name.startswith("_") and not isinstance(it, tuple)]
    yield module, []
    for name in ast.literal_eval(names["__all__"]) if "__all__" in names else own:
        source, definition = resolve(module, name)
        if definition is not None:
            yield from facts(f"{module} {name}", source, definition)


json.dump([fact for module in PUBLIC_MODULES for fact in public_facts(module)], sys.stdout)
