import { useContext, useState } from "preact/hooks";
import { addressWith, useParameter } from "./address";
import { Items, MeshChange, MeshKey, MeshPeer, Score } from "./api";
import { NodeStatus, useGet } from "./data";
import { card, el, note, table, useReveal, View } from "./dom";
import { group, shortPeer, time } from "./format";
import { useEvent } from "./live";

const [size, feedMax] = [380, 60];

/** Who forwards what to whom: a graph per topic or mask, the score of each peer with its terms, grafts and prunes. */
export function Mesh(): View {
  const meshes = useGet<Items<MeshKey>>("mesh", { on: "mesh" }).value?.items;
  const [topic, self] = [useParameter("topic"), useContext(NodeStatus).value?.name ?? "this node"];
  const chosen = meshes?.find(one => one.key === topic) ?? meshes?.at(0);
  const [changes, setChanges] = useState<MeshChange[]>([]);
  useEvent<MeshChange>("mesh", change => setChanges(earlier => [change, ...earlier].slice(0, feedMax)));
  const rows = meshes?.map(mesh => ({
    class: mesh === chosen ? "chosen" : "",
    cells: [
      el("a", { class: "link", title: mesh.key, href: addressWith({ topic: mesh.key }) }, mesh.key),
      ...[mesh.peers.filter(peer => peer.inMesh).length, mesh.peers.length, mesh.delivered, mesh.duplicates,
        mesh.rejected, mesh.published].map(group),
    ],
  }));
  const feed = changes.map(change => [
    time(change.at), el("span", { class: change.change === "prune" ? "warn" : "money" }, change.change),
    el("span", { title: change.peer }, nameOf(change)), change.key, change.reason,
  ]);
  return el("main", { class: "mesh" },
    card("Topics and masks", "keys",
      table(["topic or mask", "mesh", "subscribers", "delivered", "duplicates", "rejected", "published"], rows,
        "This node has not joined any topic.", "numbers")),
    el("div", { class: "picture", ref: useReveal(topic, chosen !== undefined) },
      card("Mesh", "", el("code", {}, chosen?.key), chosen && picture(self, chosen.peers),
        note("Solid: in the mesh. Dashed: subscribes only, repaired by gossip."))),
    useScores(),
    card("Grafts and prunes", "changes",
      table(["time", "change", "peer", "topic or mask", "reason"], feed, "None since this page was opened.")));
}

/** It explains the chosen peer, or else the one with the lowest score. */
function useScores(): View[] {
  const [scores, peer] = [useGet<Items<Score>>("scores").value?.items, useParameter("peer")];
  const chosen = scores?.find(one => one.peer === peer) ?? scores?.toSorted((a, b) => a.total - b.total).at(0);
  const rows = scores?.map(score => [
    el("a", { class: "link", title: score.peer, href: addressWith({ peer: score.peer }) }, nameOf(score)),
    number(score.total), score.connected ? score.standing : `${score.standing}, disconnected`,
    ...score.parts.map(points),
  ]);
  const causes = scores && (chosen?.parts ?? []).map(part => [part.name, points(part), part.cause]);
  const empty = "No peer has a score yet.";
  return [
    card("Scores by term", "scores",
      table(["peer", "score", "standing", "P1", "P2", "P3", "P4", "P5", "P6", "P7"], rows, empty, "numbers")),
    el("div", { class: "causes", ref: useReveal(peer, chosen !== undefined) }, card("Causes of a score", "",
      el("code", {}, chosen && nameOf(chosen)), table(["term", "points", "cause"], causes, empty))),
  ];
}

function picture(self: string, peers: MeshPeer[]): View {
  const [middle, radius] = [size / 2, size / 2 - 58];
  const placed = peers.map((peer, at) => {
    const angle = 2 * Math.PI * at / peers.length - Math.PI / 2;
    return { peer, x: middle + radius * Math.cos(angle), y: middle + radius * Math.sin(angle) };
  });
  return el("svg", { "viewBox": `0 0 ${size} ${size}`, "class": "graph", "role": "img", "aria-label": "the mesh" },
    placed.map(({ peer, x, y }) =>
      el("line", { x1: middle, y1: middle, x2: x, y2: y, class: peer.inMesh ? "edge" : "edge gossip" })),
    placed.map(({ peer, x, y }) => node(x, y, peer.name || shortPeer(peer.id), number(peer.score),
      peer.score < 0 ? "bad" : peer.inMesh ? "member" : "")),
    node(middle, middle, self, "", "self"));
}

const nameOf = ({ name, peer }: Score | MeshChange) => name || shortPeer(peer);

function points(part: Score["parts"][number]): View {
  return el("span", { title: `${part.name}: ${part.cause}`, class: part.points < 0 ? "warn" : "" },
    number(part.points));
}

function node(x: number, y: number, name: string, score: string, kind: string): View {
  return el("g", { class: `node ${kind}` }, el("circle", { cx: x, cy: y, r: 20 }),
    el("text", { x, y: y + 4, class: "inner" }, score), el("text", { x, y: y + 34 }, name));
}

/** Formats a score, avoiding negative zero. */
function number(value: number): string {
  return value.toFixed(Math.abs(value) < 100 ? 2 : 0).replace(/^-(0(\.0+)?)$/, "$1");
}
