"""Changed statements, translated, and their trees written as Oracle's SQL and read again.

`python -m standin.tests.sql.mutants 50000` prints how many were tried and how many trees were compared, and
each that differs or crashes; exit status 1 for any."""

from __future__ import annotations

import argparse
import random
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field

from standin.interface import OraError
from standin.sql.catalog import ColumnsWanted
from standin.tests.sql.reprint import read, written
from standin.tests.sql.test_hostile_texts import front_end
from standin.tests.wire.fuzzing.sql_texts import SEEDS
from standin.tests.wire.test_sql_rows import ROWS

_TOKEN = re.compile(r"\s+|'[^']*'|\"[^\"]*\"|\w+|.", re.S)
_KINDS = {
    "space": re.compile(r"\s+"),
    "word": re.compile(r"[A-Za-z_]\w*"),
    "number": re.compile(r"\d+"),
    "text": re.compile(r"'[^']*'"),
}


def _kind(token: str) -> str:
    return next((name for name, pattern in _KINDS.items() if pattern.fullmatch(token)), "")


def _groups(tokens: list[str]) -> list[tuple[int, int]]:
    """Where parentheses begin and end."""
    begun, found = [], []
    for place, token in enumerate(tokens):
        if token == "(":
            begun.append(place)
        elif token == ")" and begun:
            found.append((begun.pop(), place + 1))
    return found


TOKENS = [_TOKEN.findall(seed) for seed in sorted({*SEEDS, *(sql for sql, _, _ in ROWS)})]
GROUPS = [tokens[begin:end] for tokens in TOKENS for begin, end in _groups(tokens)]
POOL = {kind: sorted({t for tokens in TOKENS for t in tokens if _kind(t) == kind}) for kind in (*_KINDS, "")}


def mutants(count: int, seed: int) -> Iterator[str]:
    """Real statements in which tokens were exchanged for others of their kind, and parentheses for others."""
    dice = random.Random(seed)
    for _ in range(count):
        tokens = list(dice.choice(TOKENS))
        for _ in range(dice.choice((1, 1, 2, 3))):
            groups = _groups(tokens)
            if groups and dice.random() < 0.4:
                begin, end = dice.choice(groups)
                tokens[begin:end] = dice.choice(GROUPS)
            else:
                place = dice.randrange(len(tokens))
                tokens[place] = dice.choice(POOL[_kind(tokens[place])])
        yield "".join(tokens)


@dataclass
class Figures:
    """wrong: what differs or crashes, with its reason. Statements that the reader refuses are not compared."""

    tried: int = 0
    compared: int = 0
    wrong: list[str] = field(default_factory=list)


def _wrong(text: str, figures: Figures) -> str:
    """What is wrong with the answer to a statement; empty for nothing."""
    with suppress(OraError, ColumnsWanted):
        front_end(text)
    try:
        tree = read(text)
    except OraError:
        return ""
    if tree is None:
        return ""
    figures.compared += 1
    again = written(tree)
    if '""' in again:  # a name that only a title can have, which is made from a text
        return ""
    return "" if read(again) == tree else f"differs from {again}"


def compare(count: int, seed: int = 1) -> Figures:
    """Try so many statements."""
    figures = Figures()
    for text in mutants(count, seed):
        figures.tried += 1
        try:
            wrong = _wrong(text, figures)
        except Exception as error:
            wrong = repr(error)
        if wrong:
            figures.wrong.append(f"{text}\n    {wrong}")
    return figures


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m standin.tests.sql.mutants", description=__doc__)
    parser.add_argument("count", type=int)
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    figures = compare(options.count, options.seed)
    print(*figures.wrong, sep="\n")
    print(f"{figures.tried} tried, {figures.compared} compared, {len(figures.wrong)} wrong")
    return int(bool(figures.wrong))


if __name__ == "__main__":
    raise SystemExit(main())
