import { el, View } from "./dom";
import { foldEdges, keyOf, qa } from "./query-edges";

export interface Term { type: "uri" | "bnode" | "literal"; value: string; datatype?: string; "xml:lang"?: string }
/** Only a link from a hyperedge to a member has positions, which are empty if none is stored. */
export interface Link { from: Term; by: Term; to: Term; positions?: number[] }
interface Spot { term: Term; x: number; y: number }
interface Line { from: Spot; to: Spot; names: Set<string>; isMember: boolean }

const linksMax = 120;
const [width, height, marginX, marginY] = [1200, 600, 100, 36];
const rounds = 300;

const prefixes = Object.entries({
  rdf: "http://www.w3.org/1999/02/22-rdf-syntax-ns#", rdfs: "http://www.w3.org/2000/01/rdf-schema#",
  xsd: "http://www.w3.org/2001/XMLSchema#", os: "urn:quilactors:os#", osx: "urn:quilactors:os-ext#", qa,
});

/** A term as text, abbreviated only by the predefined prefixes. */
export function written(term: Term): string {
  const known = term.type === "uri" && prefixes.find(([, start]) => term.value.startsWith(start));
  return known ? `${known[0]}:${term.value.slice(known[1].length)}`
    : (term.type === "bnode" ? "_:" : "") + term.value + (term["xml:lang"] ? ` @${term["xml:lang"]}` : "");
}

/** A record keeps its table, because keys such as 1 occur in many tables. */
function localName(iri: string): string {
  return /^urn:data:(.+)/.exec(iri)?.[1] ?? iri.split(/[/#:]/).filter(Boolean).pop()!;
}

function label(term: Term): string {
  const letters = [...term.type === "uri" ? localName(term.value) : written(term)];
  return letters.length > 20 ? `${letters.slice(0, 16).join("")}…` : letters.join("");
}

/** A deterministic force-directed layout: nodes repel each other, edges and the centre attract, and the step size
 * decreases. */
function arrange(spots: Spot[], lines: Line[]): void {
  const neighbours = spots.map(spot => lines.flatMap(
    line => line.from === spot ? [line.to] : line.to === spot ? [line.from] : []));
  for (let round = rounds; round > 0; round--) {
    spots.forEach((spot, at) => {
      let [x, y] = [-0.25 * spot.x, -0.4 * spot.y];
      const pull = (other: Spot, strength: (apart: number) => number) => {
        const by = strength(Math.hypot(other.x - spot.x, other.y - spot.y) + 0.01);
        [x, y] = [x + by * (other.x - spot.x), y + by * (other.y - spot.y)];
      };
      spots.forEach(other => pull(other, apart => -1 / apart ** 2));
      neighbours[at].forEach(other => pull(other, apart => 0.3 * apart));
      const step = Math.min(1, 2 * round / rounds / (Math.hypot(x, y) + 0.01));
      [spot.x, spot.y] = [spot.x + step * x, spot.y + step * y];
    });
  }
  for (const [axis, size, margin] of [["x", width, marginX], ["y", height, marginY]] as const) {
    const all = spots.map(spot => spot[axis]);
    const [least, most] = [Math.min(...all), Math.max(...all)];
    const scale = Math.min(110, (size - 2 * margin) / (most - least));
    spots.forEach(spot => spot[axis] = size / 2 + scale * (spot[axis] - (least + most) / 2));
  }
}

/** Edges curve to the left so that opposite edges do not overlap. */
function drawLine({ from, to, names, isMember }: Line): View {
  const [bendX, bendY] = from === to ? [0, 40] : [0.06 * (to.y - from.y), 0.06 * (from.x - to.x)];
  const [x, y] = [(from.x + to.x) / 2 + bendX, (from.y + to.y) / 2 + bendY];
  const curve = from === to ? "c-40 44 40 44 0 0" : `Q${x + bendX} ${y + bendY} ${to.x} ${to.y}`;
  return el("g", { class: isMember ? "statement incidence" : "statement" },
    el("path", { d: `M${from.x} ${from.y}${curve}`, "marker-end": "url(#query-arrow)" }),
    el("text", { x: String(x), y: String(y + 3) }, [...names].join(", ")));
}

function drawSpot({ term, x, y }: Spot, isEdge: boolean, explore: (iri: string) => void): View {
  const onClick = term.type === "uri" ? () => explore(term.value) : undefined;
  return el("g", { class: term.type, transform: `translate(${x} ${y})`, onClick }, el("title", {}, written(term)),
    isEdge ? el("path", { class: "hyperedge", d: "M0 -9 9 0 0 9 -9 0Z" })
      : el("circle", { r: term.type === "literal" ? "4" : "7" }),
    el("text", { y: "-11" }, label(term)));
}

/** Draws the first links as a graph with a caption. */
export function drawGraph(all: Link[], explore: (iri: string) => void): View[] {
  const { links, edges } = foldEdges(all);
  if (links.length === 0)
    return [el("p", { class: "dim" }, "A graph needs rows with at least two columns.")];
  const spots = new Map<string, Spot>();
  const spotOf = (term: Term) => {
    const [key, at] = [term.type + written(term), spots.size + 1];
    if (!spots.has(key))
      spots.set(key, { term, x: Math.sqrt(at) * Math.cos(2.4 * at), y: Math.sqrt(at) * Math.sin(2.4 * at) });
    return spots.get(key)!;
  };
  const lines: Line[] = [];
  for (const link of links.slice(0, linksMax)) {
    const [from, to] = [spotOf(link.from), spotOf(link.to)];
    const known = lines.find(line => line.from === from && line.to === to);
    const name = label(link.by) + (link.positions?.length ? ` [${link.positions.join(", ")}]` : "");
    const isMember = link.positions !== undefined;
    if (known === undefined) {
      lines.push({ from, to, names: new Set([name]), isMember });
    } else {
      known.names.add(name);
      known.isMember ||= isMember;
    }
  }
  arrange([...spots.values()], lines);
  const arrow = el("marker", {
    id: "query-arrow", refX: "15", refY: "3", markerWidth: "7", markerHeight: "6", orient: "auto",
  }, el("path", { d: "M0 0 7 3 0 6Z" }));
  return [
    el("div", { class: "scroll", tabindex: 0 },
      el("svg", { viewBox: `0 0 ${width} ${height}`, role: "img", "aria-label": "the answer as a graph" },
        arrow, ...lines.map(drawLine),
        ...[...spots.values()].map(spot => drawSpot(spot, edges.has(keyOf(spot.term)), explore)))),
    el("p", { class: "dim" }, links.length > linksMax && `The first ${linksMax} links. `,
      edges.size > 0 && "A diamond is a hyperedge. ", "Click a resource to query its neighbours."),
  ];
}
