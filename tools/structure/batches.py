"""Files of one folder and one program may be compiled together (cmake/GreyUnits.cmake). Then they
share their anonymous namespace, and a call can reach a neighbour's function without a word from the
compiler: as a better overload, or because it hides the one that was meant."""

from structure import source


def neighbourhoods(module_map, names):
    """Lists of the files that may share a batch."""
    groups = {}
    for name in names:
        if name.endswith(".cc"):
            programs = [target.name for target in module_map.listing(name)]
            for program in programs or ["(tests)" if name.endswith("_test.cc") else "(library)"]:
                groups.setdefault((name.rpartition("/")[0], program), []).append(name)
    return groups.values()


def clashes(module_map, codes):
    """(file, line, message) for each private name that a neighbour has, too, or calls in a header.

    `codes` has every file's text after source.strip()."""
    included = {name: [path for _, path in source.includes(code) if path in codes]
                for name, code in codes.items()}
    offered = {name: source.declared_names(code) for name, code in codes.items()
               if name.endswith(".h")}

    def borrowed_by(name):
        headers, todo = set(), [name]
        while todo:
            new = set(included[todo.pop()]) - headers
            headers |= new
            todo += new
        return source.called_names(codes[name]) & {
            word for header in headers for word in offered.get(header, ())}

    found = {}
    for files in neighbourhoods(module_map, codes):
        private = {name: source.private_names(codes[name]) for name in files}
        for other in files:
            borrowed = borrowed_by(other) - private[other].keys()
            for name in files:
                for word, line in private[name].items():
                    if word in borrowed or (other < name and word in private[other]):
                        found.setdefault((name, line), f"{word} means something else in {other}, and "
                                         "they may be compiled together: share it, or rename it")
    return [(*place, message) for place, message in found.items()]
