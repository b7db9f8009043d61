#!/usr/bin/env python3
"""Compares the results of seeded random SPARQL expressions and queries with those of Oxigraph.

It needs pyoxigraph and a built `quil`, and runs on temporary files without a node. The exit code is 1 if a result
differs. The generator avoids what the standards leave open: times without a zone, overflows, the order of unrelated
types and the spelling of computed numbers. Judge a difference by XPath: Oxigraph 0.5 rounds -1.5e0 to -2, not -1.
"""
import argparse
import json
import math
import pathlib
import random
import re
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from typing import Any

import pyoxigraph

XSD = "http://www.w3.org/2001/XMLSchema#"
PREFIXES = f"PREFIX : <urn:t:> PREFIX xsd: <{XSD}> "
NO_DAYS, NO_MONTHS = "'P0D'^^xsd:dayTimeDuration", "'P0Y'^^xsd:yearMonthDuration"
CYCLE = "'P400Y'^^xsd:yearMonthDuration"
TOLERANCES = {XSD + "decimal": 1e-12, XSD + "double": 1e-12, XSD + "float": 1e-6}
Row = list[tuple[str, str, str | float]]  # The name, type and value of each variable.


def typed(datatype: str, texts: str) -> list[str]:
    return [f"'{text}'^^xsd:{datatype}" for text in texts.split()]


def calls(names: str, arguments: str) -> list[str]:
    return [f"{name}({arguments})" for name in names.split()]


def infix(left: str, signs: str, right: str) -> list[str]:
    return [f"(%{left} {sign} %{right})" for sign in signs.split()]


def shifts(time: str, duration: str) -> list[str]:
    if duration != "months":
        return [f"(%{time} - %{duration})", f"(%{time} + ({NO_DAYS} + %{duration}))"]
    # Oxigraph 0.5 gives February for January minus one month. Adding a calendar cycle first avoids that.
    return [f"((%{time} + ({NO_MONTHS} + ({CYCLE} {sign} %months))) - {CYCLE})" for sign in "+-"]


def for_oxigraph(query: str) -> str:
    """Subtracts negated durations, because Oxigraph may swap the operands of + and cannot add a time to a duration."""
    for zero in NO_DAYS, NO_MONTHS:
        query = query.replace(f"+ ({zero} +", f"- ({zero} -")
    return query


# For each symbol: the forms that end the recursion, and the other forms. %name expands a symbol.
GRAMMAR: dict[str, tuple[list[str], list[str]]] = {
    "number": (
        "0 1 -1 7 1000 0.5 -2.5 1.25 0e0 -1.125e0 1e3".split() + typed("double", "INF NaN") + typed("float", "0.25")
        + typed("int", "12"),
        infix("number", "+ - * /", "number") + calls("YEAR MONTH DAY HOURS MINUTES SECONDS", "%instant")
        + calls("- ABS CEIL FLOOR ROUND xsd:integer xsd:decimal xsd:double", "%number")
        + calls("YEAR MONTH DAY", "%date") + ["STRLEN(%text)", "xsd:integer(%truth)", "xsd:decimal(%text)"]),
    "text": (
        ["''", "'a'", "'Ab c'", "'1.5'", "'ab'@en", "'é'@fr", "'ß'", "'a😀b'", "'𠀀'", r"'\uFFFD'", r"'a\nb'"],
        calls("UCASE LCASE STR LANG ENCODE_FOR_URI MD5 SHA256", "%text")
        + calls("CONCAT STRBEFORE STRAFTER", "%text, %text")
        + ["SUBSTR(%text, %small, %small)", "REPLACE(%text, %regex, '[$0]')", "TZ(%instant)", "xsd:string(%truth)"]),
    "regex": (["'.'", "'^..'", "'[^a]'", "'b$'", "'😀+'", "'[a-😀]'", r"'\\p{L}'", r"'\\S'"], []),
    "instant": (
        typed("dateTime", "2020-01-31T23:30:00-05:00 2020-02-29T00:00:01.123456Z 2000-01-01T00:00:00+14:00 "
              "1900-03-01T12:00:00Z 12000-12-31T23:59:59Z"),
        shifts("instant", "months") + shifts("instant", "span") + ["xsd:dateTime(%date)"]),
    "date": (
        typed("date", "2020-01-01+02:00 2019-12-31Z 2024-02-29-08:00"),
        shifts("date", "months") + shifts("date", "span") + ["xsd:date(%instant)"]),
    "time": (typed("time", "00:00:00Z 23:59:59.5+02:00"), shifts("time", "hours") + ["xsd:time(%instant)"]),
    "year": (typed("gYear", "2020Z 1999Z -0044Z"), ["xsd:gYear(%date)"]),
    "months": (typed("yearMonthDuration", "P1M -P1Y1M P18Y"), infix("months", "+ -", "months")),
    "hours": (typed("dayTimeDuration", "PT30M -P1DT2H PT0.25S"), []),
    "span": (
        typed("dayTimeDuration", "PT0S PT30M -P1DT2H PT0.25S P400D"),
        infix("span", "+ -", "span") + ["(%instant - %instant)", "(%date - %date)", "TIMEZONE(%instant)"]),
    "truth": (
        ["true", "false", "(1 / 0 = 1)"] + typed("boolean", "0 1"),
        [form for kind in "text instant date time year months span".split()
         for form in infix(kind, "= < >=", kind)]
        # Oxigraph makes an ordering of NaN an error, where XPath gives false.
        + [f"COALESCE({form}, false)" for form in infix("number", "= < >=", "number")]
        + infix("truth", "&& || =", "truth") + infix("any", "= !=", "any") + calls("isNumeric isLiteral", "%any")
        + calls("CONTAINS STRSTARTS STRENDS", "%text, %text")
        + ["(!%truth)", "REGEX(%text, %regex)", "xsd:boolean(%number)", "(%number IN (%number, %any))"]),
    "any": (
        [":n1", "'x'^^:type", "'x'^^xsd:integer", "?unbound", "%number", "%text"],
        ["%value", "IF(%truth, %any, %any)", "COALESCE(%any, %any)"]),
    "value": ("%number %text %instant %date %time %span %truth %any".split(), []),
    "small": (["1", "2", "3", "4"], []),
    "variable": (["?a", "?b", "?c"], []),
    "node": (["%variable", "%variable", ":n%small"], []),
    "link": ([":p", ":q"], []),
    "path": (["%link"], ["(^%path)", "(%path/%path)", "(%path|%path)", "(%path+)", "(%link/%path*)", "(!:v)"]),
    "test": (
        ["BOUND(%variable)", "%variable = %node", "%variable IN (:n1, %node)", "?n > %small", "?n = %small.0"],
        ["!(%test)", "(%test || %test)", "(%test && %test)", "EXISTS { %triple }", "NOT EXISTS { %triple }"]),
    "triple": (["%variable %link %node .", "%variable :v ?n ."], []),
    "group": (
        ["%triple"],
        ["%group %group", "%group OPTIONAL { %group }", "{ %group } UNION { %group }", "%group MINUS { %group }",
         "%group FILTER(%test)", "%triple { %group }", "GRAPH ?g { %triple %triple }", "GRAPH :g1 { %group }",
         "%group VALUES %variable { :n1 :n2 UNDEF }", "{ SELECT DISTINCT ?a ?b { ?a %path ?b } }",
         "{ SELECT ?a (COUNT(*) AS ?n) { ?a %link %node } GROUP BY ?a }"]),
    "query": (
        ["SELECT * { %group }", "SELECT DISTINCT ?a ?n { %group }", "SELECT * { %group BIND(?n + 1 AS ?m) }",
         "SELECT ?a ?n { %group } ORDER BY DESC(?n) ?a LIMIT %small OFFSET 1",
         "SELECT ?a (SUM(?n) AS ?s) (MAX(?n) AS ?m) (COUNT(DISTINCT ?b) AS ?k) { ?a :v ?n . %group } GROUP BY ?a"], []),
    "fact": ([":n%small %link :n%small .", ":n%small :v %small ."], []),
}


def expand(form: str, depth: int, chance: random.Random) -> str:
    def replace(match: re.Match[str]) -> str:
        leaves, branches = GRAMMAR[match[1]]
        forms = branches if branches and depth > 0 and chance.random() < 0.85 else leaves
        return expand(chance.choice(forms), depth - 1, chance)
    return re.sub("%([a-z]+)", replace, form)


def term_of(binding: dict[str, str]) -> tuple[str, str | float]:
    datatype = binding.get("datatype", XSD + "string")
    if datatype in TOLERANCES:
        return datatype, float(binding["value"])
    if datatype == XSD + "boolean":
        return datatype, binding["value"] in ("true", "1")
    # Oxigraph replaces derived types with their base types in some results.
    base = {XSD + "int": XSD + "integer", XSD + "dayTimeDuration": XSD + "duration"}.get(datatype, datatype)
    return binding.get("xml:lang", base) if binding["type"] == "literal" else binding["type"], binding["value"]


def cases_of(document: bytes, count: int) -> list[list[Row]]:
    cases: list[list[Row]] = [[] for _ in range(count)]
    for row in json.loads(document)["results"]["bindings"]:
        number = int(row.pop("case")["value"])
        cases[number].append(sorted((name, *term_of(binding)) for name, binding in row.items()))
    return [sorted(rows, key=repr) for rows in cases]


def same(ours: Sequence[Any], theirs: Sequence[Any]) -> bool:
    if isinstance(ours, list):
        return len(ours) == len(theirs) and all(map(same, ours, theirs))
    if repr(ours) == repr(theirs):
        return True
    return (ours[:2] == theirs[:2] and ours[1] in TOLERANCES
            and math.isclose(ours[2], theirs[2], rel_tol=TOLERANCES[ours[1]], abs_tol=1e-15))


def differences(seed: int, quil: list[str], file: pathlib.Path) -> Iterator[str]:
    """Runs the cases of one seed as one query, so that the program starts only once."""
    chance = random.Random(seed)
    data = expand(" ".join(f"{graph} {{ {'%fact ' * 12} }}" for graph in ("", ":g1", ":g2")), 0, chance)
    cases = [expand("SELECT (%value AS ?x) {}", chance.randint(2, 4), chance) for _ in range(120)]
    cases += [expand("%query", 4, chance) for _ in range(40)]
    branches = (f"{{ {{ {case} }} BIND({number} AS ?case) }}" for number, case in enumerate(cases))
    query = PREFIXES + "SELECT * { " + "\nUNION ".join(branches) + " }"
    file.write_text(PREFIXES + data, encoding="utf-8")
    ours = subprocess.run([*quil, "hg", "query", "--data", file, "--format", "json", "-"], input=query.encode(),
                          stdout=subprocess.PIPE, timeout=600, check=False)
    if ours.returncode:
        yield f"seed {seed}: quil exited with {ours.returncode}"
        return
    store = pyoxigraph.Store()
    store.load(path=file)
    theirs = store.query(for_oxigraph(query)).serialize(format=pyoxigraph.QueryResultsFormat.JSON)
    for case, left, right in zip(cases, cases_of(ours.stdout, len(cases)), cases_of(theirs, len(cases)), strict=True):
        if not same(left, right):
            context = "" if case.endswith("{}") else f"\n  data:     {data}"
            yield f"seed {seed}: {case}{context}\n  quil:     {left}\n  Oxigraph: {right}"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--quil", default="./quil", help="the command that runs the program")
    parser.add_argument("--first", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=20, help="the number of seeds")
    options = parser.parse_args()
    count = 0
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(options.first, options.first + options.seeds):
            for report in differences(seed, shlex.split(options.quil), pathlib.Path(folder, "data.trig")):
                print(report, flush=True)
                count += 1
    print(f"{count} differences in {options.seeds} seeds")
    return 1 if count else 0


if __name__ == "__main__":
    sys.exit(main())
