#!/usr/bin/env python3
"""Draws the plots of docs/concepts/economics.md:
./quil bench market-scale -o json | eng/plot-market.py > docs/images/scale.svg"""
import json
import math
import sys
from collections.abc import Callable

HOLDERS = [100, 1_000, 10_000, 60_000]
# Title, whether the values are extrapolated, and the label of each row.
PANELS = [
    ("Frame size (kB)", False, {"frame-max": "largest", "frame": "mean"}),
    ("State (MB)", False, {"state-memory": "in memory", "state": "full copy", "snapshot": "one snapshot"}),
    ("Verification of a frame (ms)", False, {"verify": "mean"}),
    ("Traffic per node (MB a day, extrapolated)", True, {"member-traffic": "member", "holder-traffic": "holder"}),
]
COLORS = ["#0072b2", "#d55e00", "#007a59"]
WIDTH, HEIGHT, LEFT, RIGHT, TOP, BOTTOM = 480, 300, 70, 345, 50, 245


def text(x: float, y: float, content: str, anchor: str = "start", color: str = "#444") -> None:
    print(f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}" fill="{color}">{content}</text>')


def log_axis(low: float, high: float, start: float, end: float) -> Callable[[float], float]:
    return lambda value: start + (end - start) * math.log(value / low) / math.log(high / low)


def panel(title: str, is_extrapolated: bool, series: dict[str, list[float]]) -> None:
    powers = [math.log10(value) for values in series.values() for value in values]
    ticks = [10 ** power for power in range(math.floor(min(powers)), math.ceil(max(powers)) + 1)]
    x, y = log_axis(HOLDERS[0], HOLDERS[-1], LEFT, RIGHT), log_axis(ticks[0], ticks[-1], BOTTOM, TOP)
    print(f'<text x="{LEFT}" y="28" font-size="14" font-weight="bold">{title}</text>')
    for tick in ticks:
        print(f'<path d="M{LEFT} {y(tick):.0f}H{RIGHT}" stroke="#ddd"/>')
        text(LEFT - 10, y(tick) + 4, f"{tick:,}", "end")
    for holders in HOLDERS:
        text(x(holders), BOTTOM + 20, f"{holders:,}", "middle")
    text((LEFT + RIGHT) / 2, BOTTOM + 40, "holders", "middle")
    label_y = 0
    for color, (label, values) in zip(COLORS, series.items(), strict=False):
        points = [(round(x(holders)), round(y(value))) for holders, value in zip(HOLDERS, values, strict=True)]
        dashes, fill = ("6 4", "white") if is_extrapolated else ("none", color)
        line = " ".join(f"{px},{py}" for px, py in points)
        print(f'<polyline points="{line}" fill="none" stroke="{color}" stroke-width="2" stroke-dasharray="{dashes}"/>')
        for px, py in points:
            print(f'<circle cx="{px}" cy="{py}" r="3.5" fill="{fill}" stroke="{color}"/>')
        label_y = max(label_y + 14, points[-1][1] + 4)
        text(RIGHT + 10, label_y, f"{label} {float(f'{values[-1]:.3g}'):,g}", color=color)


def main() -> None:
    rows = {row["name"]: row["value"] for row in json.loads(sys.stdin.readlines()[-1])["results"]}
    print(f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {2 * WIDTH} {2 * HEIGHT}" '
          'font-family="sans-serif" font-size="12"><rect width="100%" height="100%" fill="white"/>')
    for index, (title, is_extrapolated, labels) in enumerate(PANELS):
        print(f'<g transform="translate({index % 2 * WIDTH} {index // 2 * HEIGHT})">')
        panel(title, is_extrapolated, {label: [rows[f"{name}-{n}"] for n in HOLDERS] for name, label in labels.items()})
        print("</g>")
    print("</svg>")


main()
