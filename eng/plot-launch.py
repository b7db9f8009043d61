#!/usr/bin/env python3
"""Draws the first year in docs/concepts/economics.md:
./quil bench market-launch -o json | eng/plot-launch.py > docs/images/launch.svg"""
import json
import sys

LAUNCHES = {"founders": "Founders' launch", "fair": "Fair launch"}
COLORS = {"members": "#d55e00", "holders": "#0072b2", "tickets": "#007a59"}
WIDTH, HEIGHT, LEFT, RIGHT, TOP, BOTTOM = 480, 310, 45, 330, 60, 255
DAYS = 365
Series = dict[str, dict[int, float]]


def text(x: float, y: float, content: str, anchor: str = "start", color: str = "#444") -> None:
    print(f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}" fill="{color}">{content}</text>')


def x_of(day: int) -> float:
    return LEFT + (RIGHT - LEFT) * day / DAYS


def panel(title: str, series: Series) -> None:
    most, supply = max(one[DAYS] for one in series.values()), sum(one[DAYS] for one in series.values())
    step = next(step for step in (1, 2, 5, 10, 20, 50, 100) if most <= 5 * step)
    high = step * (int(most / step) + 1)

    def y_of(millions: float) -> float:
        return BOTTOM + (TOP - BOTTOM) * millions / high

    print(f'<text x="{LEFT}" y="24" font-size="14" font-weight="bold">{title}: {supply:.1f} million QUIL</text>')
    text(LEFT, 43, "millions of QUIL earned so far")
    for tick in range(0, high + 1, step):
        print(f'<path d="M{LEFT} {y_of(tick):.0f}H{RIGHT}" stroke="#ddd"/>')
        text(LEFT - 10, y_of(tick) + 4, str(tick), "end")
    for day in (0, 90, 180, 270, DAYS):
        text(x_of(day), BOTTOM + 20, str(day), "middle")
    text((LEFT + RIGHT) / 2, BOTTOM + 40, "days", "middle")
    label_y = 0.0
    for name, totals in sorted(series.items(), key=lambda one: -one[1][DAYS]):
        if totals[DAYS] == 0:
            continue
        line = " ".join(f"{x_of(day):.1f},{y_of(total):.1f}" for day, total in sorted(totals.items()))
        print(f'<polyline points="{line}" fill="none" stroke="{COLORS[name]}" stroke-width="2"/>')
        label_y = max(label_y + 14, y_of(totals[DAYS]) + 4)
        text(RIGHT + 8, label_y, f"{name} {totals[DAYS]:.1f} ({totals[DAYS] / supply:.0%})", color=COLORS[name])


def main() -> None:
    launches: dict[str, Series] = {launch: {name: {} for name in COLORS} for launch in LAUNCHES}
    for row in json.loads(sys.stdin.readlines()[-1])["results"]:
        if row["unit"] == "QUIL":
            launch, name, day = row["name"].split("-")
            launches[launch][name][int(day)] = row["value"] / 1e6
    print(f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {2 * WIDTH} {HEIGHT}" '
          'font-family="sans-serif" font-size="12"><rect width="100%" height="100%" fill="white"/>')
    for index, (launch, title) in enumerate(LAUNCHES.items()):
        print(f'<g transform="translate({index * WIDTH} 0)">')
        panel(title, launches[launch])
        print("</g>")
    print("</svg>")


main()
