"""Prints the public declarations of a package's top-level modules, without importing them.

Each optional parameter has its own line, so a compatible change only adds lines.
"""

import ast
import sys
from collections.abc import Iterator
from pathlib import Path


def is_public(name: str) -> bool:
    return not name.startswith("_") or (name.endswith("__") and name != "__post_init__")


def function(name: str, node: ast.FunctionDef) -> Iterator[str]:
    positional = node.args.posonlyargs + node.args.args
    required = len(positional) - len(node.args.defaults)
    keywords = list(zip(node.args.kwonlyargs, node.args.kw_defaults, strict=True))
    names = [arg.arg for arg in positional[:required]] + [f"{arg.arg}=" for arg, value in keywords if value is None]
    yield f"{name}({', '.join(names)}) -> {ast.unparse(node.returns) if node.returns else 'Any'}"
    for index, default in enumerate(node.args.defaults, required):
        yield f"{name} parameter {index} {positional[index].arg}={ast.unparse(default)}"
    yield from (f"{name} keyword {arg.arg}={ast.unparse(value)}" for arg, value in keywords if value is not None)
    for child in ast.walk(node):
        if isinstance(child, ast.Attribute) and isinstance(child.ctx, ast.Store) and is_public(child.attr):
            if ast.unparse(child.value) == "self":
                yield f"{name.rpartition('.')[0]}.{child.attr}"


def declarations(owner: str, scope: ast.Module | ast.ClassDef) -> Iterator[str]:
    for index, field in enumerate(node for node in scope.body if isinstance(node, ast.AnnAssign)):
        # Dataclass fields are also positional parameters.
        position = f" field {index}" if isinstance(scope, ast.ClassDef) else ""
        if is_public(name := ast.unparse(field.target)):
            yield f"{owner}.{name}{position}"
    for node in scope.body:
        if isinstance(node, ast.ClassDef) and is_public(node.name):
            yield f"class {owner}.{node.name}({', '.join(map(ast.unparse, node.bases))})"
            yield from declarations(f"{owner}.{node.name}", node)
        elif isinstance(node, ast.FunctionDef) and is_public(node.name):
            yield from function(f"{owner}.{node.name}", node)
        elif isinstance(node, ast.Assign) and is_public(name := ast.unparse(node.targets[0])):
            exported = ast.literal_eval(node.value) if name == "__all__" else [name]
            yield from (f"{owner}.{each}" for each in exported)


def main(package: Path) -> None:
    for module in sorted(package.glob("*.py")):
        if is_public(module.stem):
            owner = f"{package.name}.{module.stem}".removesuffix(".__init__")
            for line in declarations(owner, ast.parse(module.read_text(encoding="utf-8"))):
                print(line)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
