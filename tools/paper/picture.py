"""Draws charts in a grid as SVG, without a library."""

import html
from dataclasses import dataclass, field

WIDTH, HEIGHT, LEFT, TOP = 360, 170, 45, 35  # of one chart's area
COLUMNS = 2
LEGEND_TOP, LEGEND_ROW = HEIGHT + 52, 15
BLUE, RED, ORANGE, GREY, PURPLE = "#1f77b4", "#d62728", "#ff7f0e", "#555555", "#9467bd"
OTHER_THAN_RED = BLUE, ORANGE, "#2ca02c", PURPLE, "#8c564b", "#e377c2", GREY, "#bcbd22", "#17becf"


@dataclass
class Series:
    name: str
    colour: str
    values: list[float]  # one for each label
    dashed: bool = False
    intervals: list[tuple[float, float]] = field(default_factory=list)  # of points


@dataclass
class Chart:
    title: str
    axis: str
    labels: list[str]
    series: list[Series]
    joined: bool = True  # false if the labels are no scale, so that a curve would mislead
    step: int = 20  # between the lines of the grid, for values up to seven steps

    @property
    def legend_columns(self) -> int:
        return 2 if len(self.series) > 5 else 1

    @property
    def legend_rows(self) -> int:
        return -(-len(self.series) // self.legend_columns)


def text(x: float, y: float, words: object, anchor: str = "middle") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}">{html.escape(str(words))}</text>'


def line(points: list[tuple[float, float]], series: Series) -> str:
    places = " ".join(f"{x:.0f},{y:.0f}" for x, y in points)
    style = f'stroke="{series.colour}" stroke-width="2" stroke-dasharray="{4 * series.dashed}"'
    return f'<polyline points="{places}" fill="none" {style}/>'


def dot(x: float, y: float, series: Series) -> str:
    return f'<circle cx="{x:.0f}" cy="{y:.0f}" r="3" fill="{series.colour}"/>'


def draw_legend(chart: Chart) -> list[str]:
    parts = []
    for i, one in enumerate(chart.series):
        column, row = divmod(i, chart.legend_rows)
        x, y = column * WIDTH / 2, LEGEND_TOP + LEGEND_ROW * row - 4
        parts.append(line([(x, y), (x + 24, y)], one) if chart.joined else dot(x + 12, y, one))
        parts.append(text(x + 30, y + 4, one.name, "start"))
    return parts


def draw_chart(chart: Chart) -> list[str]:
    largest = max(max(one.values + [high for _, high in one.intervals]) for one in chart.series)
    step = chart.step * (1 + int(largest // (7 * chart.step)))
    top = step * max(1, -int(-largest // step))

    def height(value: float) -> float:
        return HEIGHT * (1 - value / top)

    places = [WIDTH * (i + 0.5) / len(chart.labels) for i in range(len(chart.labels))]
    parts = [text(WIDTH / 2, -15, chart.title), text(WIDTH / 2, HEIGHT + 32, chart.axis)]
    parts += [text(x, HEIGHT + 15, label) for x, label in zip(places, chart.labels, strict=True)]
    for value in range(0, top + 1, step):
        parts.append(f'<path d="M0 {height(value):.0f}h{WIDTH}" stroke="#dddddd"/>')
        parts.append(text(-6, height(value) + 4, value, "end"))
    for i, one in enumerate(chart.series):
        points = list(zip(places, map(height, one.values), strict=True))
        if chart.joined:
            parts.append(line(points, one))
            continue
        beside = 7 * (i - (len(chart.series) - 1) / 2)
        parts += [dot(x + beside, y, one) for x, y in points]
        for x, interval in zip(places, one.intervals, strict=False):
            parts.append(line([(x + beside, height(end)) for end in interval], one))
    return parts + draw_legend(chart)


def draw(charts: list[Chart]) -> str:
    width = LEFT + WIDTH
    height = TOP + LEGEND_TOP + LEGEND_ROW * max(chart.legend_rows for chart in charts)
    size = width * min(len(charts), COLUMNS) + 15, height * -(-len(charts) // COLUMNS)
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {size[0]} {size[1]}" '
        'font-family="sans-serif" font-size="11">',
        f'<rect width="{size[0]}" height="{size[1]}" fill="white"/>',
    ]
    for i, chart in enumerate(charts):
        row, column = divmod(i, COLUMNS)
        parts.append(f'<g transform="translate({LEFT + width * column} {TOP + height * row})">')
        parts += [*draw_chart(chart), "</g>"]
    return "\n".join([*parts, "</svg>\n"])
