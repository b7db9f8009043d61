#!/usr/bin/env python3
"""Draws the first year in docs/concepts/economics.md:
./quil bench market-launch -o json | eng/plot-launch.py > docs/images/launch.svg"""
import json
import sys

PANELS = {"1": "Fair launch, 1 miner", "10": "Fair launch, 10 miners", "100": "Fair launch, 100 miners",
          "0": "Founders' launch"}
COLORS = {"founders": "#d55e00", "holders": "#0072b2", "miners": "#007a59"}
WIDTH, HEIGHT, LEFT, RIGHT, TOP, BOTTOM = 480, 270, 45, 345, 60, 215
DAYS = 365
Series = dict[str, dict[int, float]]


def text(x: float, y: float, content: str, anchor: str = "start", color: str = "#444") -> None:
    print(f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}" fill="{color}">{content}</text>')


def x_of(day: int) -> float:
    return LEFT + (RIGHT - LEFT) * day / DAYS


def panel(title: str, series: Series) -> None:
    most, supply = max(one[DAYS] for one in series.values()), sum(one[DAYS] for one in series.values())
    step = next(step for power in range(9) for step in (10**power, 2 * 10**power, 5 * 10**power) if most <= 5 * step)
    high: int = step * (int(most / step) + 1)

    def y_of(quil: float) -> float:
        return BOTTOM + (TOP - BOTTOM) * quil / high

    print(f'<text x="{LEFT}" y="24" font-size="14" font-weight="bold">{title}: {supply:,.0f} QUIL</text>')
    text(LEFT, 43, "millions of QUIL earned so far")
    for tick in range(0, high + 1, step):
        print(f'<path d="M{LEFT} {y_of(tick):.0f}H{RIGHT}" stroke="#ddd"/>')
        text(LEFT - 10, y_of(tick) + 4, f"{tick / 1e6:g}", "end")
    for day in (0, 90, 180, 270, DAYS):
        text(x_of(day), BOTTOM + 20, str(day), "middle")
    text((LEFT + RIGHT) / 2, BOTTOM + 40, "days", "middle")
    for name, totals in series.items():
        line = " ".join(f"{x_of(day):.1f},{y_of(total):.1f}" for day, total in sorted(totals.items()))
        print(f'<polyline points="{line}" fill="none" stroke="{COLORS[name]}" stroke-width="2"/>')
        text(RIGHT + 8, y_of(totals[DAYS]) + 4, f"{name} {totals[DAYS] / supply:.2%}", color=COLORS[name])


def main() -> None:
    launches: dict[str, Series] = {miners: {} for miners in PANELS}
    for row in json.loads(sys.stdin.readlines()[-1])["results"]:
        if row["unit"] == "QUIL":
            _, miners, name, day = row["name"].split("-")
            launches[miners].setdefault(name, {})[int(day)] = row["value"]
    print(f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {2 * WIDTH} {2 * HEIGHT}" '
          'font-family="sans-serif" font-size="12"><rect width="100%" height="100%" fill="white"/>')
    for index, (miners, title) in enumerate(PANELS.items()):
        print(f'<g transform="translate({index % 2 * WIDTH} {index // 2 * HEIGHT})">')
        panel(title, launches[miners])
        print("</g>")
    print("</svg>")


main()
