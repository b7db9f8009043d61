import type { Link, Term } from "./query-graph";

export const qa = "urn:quilactors:hg#";
const positionPredicate = /^urn:quilactors:hg:at:(\d+):(.+)$/;

/** Fetches whole edges, and reports the roles that a schema declares as each edge's own. */
export const edgesExample = `CONSTRUCT { ?edge qa:hasRole ?role ; ?p ?o } {
  { SELECT DISTINCT ?edge ?role {
    { ?edge qa:hasRole ?role } UNION { ?role qa:role true . ?edge ?role ?member }
  } LIMIT 30 }
  ?edge ?p ?o
}`;

export function keyOf(...terms: Term[]): string {
  return JSON.stringify(terms.map(term => [term.type, term.value]));
}

/** Replaces the statements that declare hyperedges, roles and positions with marks on the remaining links. */
export function foldEdges(all: Link[]): { links: Link[]; edges: Set<string> } {
  const [edges, roles, positions] = [new Set<string>(), new Set<string>(), new Map<string, number[]>()];
  const rest: Link[] = [];
  for (const { from, by, to } of all) {
    const position = positionPredicate.exec(by.value);
    if (position) {
      const role: Term = { type: "uri", value: position[2] };
      const key = keyOf(from, role, to);
      positions.set(key, [...positions.get(key) ?? [], Number(position[1])].toSorted((a, b) => a - b));
      roles.add(keyOf(from, role));
    } else if (by.value === `${qa}hasRole`) {
      roles.add(keyOf(from, to));
    } else if (to.type !== "uri" || to.value !== `${qa}Hyperedge`) {
      rest.push({ from, by, to });
      continue;
    }
    edges.add(keyOf(from));
  }
  const links = rest.map(link => link.to.type !== "literal" && roles.has(keyOf(link.from, link.by))
    ? { ...link, positions: positions.get(keyOf(link.from, link.by, link.to)) ?? [] } : link);
  return { links: links.length > 0 ? links : all, edges };
}
