import "./query.css";
import { useMemo, useRef, useState } from "preact/hooks";
import { isRepeat } from "./action";
import { ApiError, changeMilliseconds, describe, request } from "./api";
import { agreesTo } from "./consent";
import { button, card, Child, el, table, View, withCode } from "./dom";
import { group } from "./format";
import { edgesExample } from "./query-edges";
import { drawGraph, Link, Term, written } from "./query-graph";

type Row = (Term | undefined)[];
interface Rows { columns: string[]; rows: Row[] }
interface Results { head: { vars: string[] }; results: { bindings: Record<string, Term>[] }; boolean?: boolean }
type Described = Record<string, string | (string | Record<string, string>)[]>;

const [rowsMax, undoMax] = [500, 20];
const textsKey = "quil-queries";
const answerBytesMax = 32 << 20;
const rdfType = "http://www.w3.org/1999/02/22-rdf-syntax-ns#type";

const examples: Record<string, string> = {
  "Statements": "SELECT ?s ?p ?o {\n  { ?s ?p ?o } UNION { GRAPH ?g { ?s ?p ?o } }\n"
    + "  # This leaves out the statements that describe stored files.\n"
    + '  FILTER(!STRSTARTS(STR(?p), "urn:quilactors:os") && !(isIRI(?o) && STRSTARTS(STR(?o), "urn:quilactors:os")))\n'
    + "} LIMIT 60",
  "Largest files": "SELECT ?bucket ?name ?size {\n  ?file osx:inBucket ?bucket ; os:FileName ?name ; os:FileSize ?size"
    + "\n} ORDER BY DESC(?size) LIMIT 20",
  "Graphs": "SELECT ?graph (COUNT(*) AS ?statements) {\n  GRAPH ?graph { ?s ?p ?o }\n} GROUP BY ?graph",
  "Hyperedges": edgesExample,
  "Insert": "PREFIX : <http://example.org/>\nINSERT DATA {\n  :ada :knows :charles, :mary ; :born 1815 .\n"
    + "  :charles :built :engine ; :knows :mary .\n}",
};

/** Leaves out IRIs, short strings, comments and declarations. */
const keywordsOf = (sparql: string) =>
  sparql.replace(/<[^<>\s]*>|"(\\.|[^"\\\n])*"|'(\\.|[^'\\\n])*'|#.*|\bPREFIX\s+[^\s:]*:|\bBASE\b/gi, " ");

const isUpdate = (sparql: string) =>
  /^\s*(INSERT|DELETE|WITH|CLEAR|DROP|CREATE|LOAD|COPY|MOVE|ADD)\b/i.test(keywordsOf(sparql));

const canDelete = (sparql: string) =>
  isUpdate(sparql) && /(?<![\w:?$])(DELETE|CLEAR|DROP|COPY|MOVE)(?![\w:])/i.test(keywordsOf(sparql));

const deletion = {
  title: "Statements would be lost", yes: "Run the update", no: "Cancel",
  loss: "This update deletes or replaces every statement that it matches. That cannot be undone.",
};

/** The rows of a SELECT, the result of an ASK, or the triples of expanded JSON-LD. */
function rowsOf(answer: Results | Described[]): Rows {
  if (Array.isArray(answer))
    return { columns: ["subject", "predicate", "object"], rows: answer.flatMap(triplesOf) };
  if (answer.boolean !== undefined)
    return { columns: ["answer"], rows: [[{ type: "literal", value: String(answer.boolean) }]] };
  const columns = answer.head.vars;
  const rows = answer.results.bindings.map(row => new Map(Object.entries(row)));
  return { columns, rows: rows.map(row => columns.map(name => row.get(name))) };
}

function named(id: string): Term {
  return id.startsWith("_:") ? { type: "bnode", value: id.slice(2) } : { type: "uri", value: id };
}

function termOf(item: string | Record<string, string>): Term {
  return typeof item === "string" ? named(item)
    : "@id" in item ? named(item["@id"])
    : { type: "literal", value: item["@value"], datatype: item["@type"], "xml:lang": item["@language"] };
}

function triplesOf(node: Described): Row[] {
  return Object.entries(node).flatMap(([name, items]) => typeof items === "string" ? []
    : items.map(item => [named(node["@id"] as string), named(name === "@type" ? rdfType : name), termOf(item)]));
}

/** Three columns with IRIs in the middle are triples. Otherwise the first column links to each of the others. */
function linksOf({ columns, rows }: Rows): Link[] {
  const areTriples = columns.length === 3 && rows.every(row => row[1]?.type === "uri");
  return rows.slice(0, rowsMax).flatMap(([from, ...rest]) => rest.flatMap((to, at): Link[] =>
    from === undefined || to === undefined || (areTriples && at === 0) ? []
      : [{ from, to, by: areTriples ? rest[0]! : { type: "literal", value: columns[at + 1] } }]));
}

interface Result { summary: string; isRefused?: boolean; rows?: Rows; plan?: string }

async function resultOf(answer: Response): Promise<Result> {
  if (Number(answer.headers.get("content-length")) > answerBytesMax) {
    await answer.body?.cancel();
    throw new ApiError(413, "The result is too large to display", "add a LIMIT, or use `quil hg query`.");
  }
  if (answer.headers.get("content-type")?.startsWith("text/plain"))
    return { summary: "Planned and run", plan: await answer.text() };
  const body = await answer.json();
  if ("inserted" in body)
    return { summary: `${group(body.inserted)} inserted, ${group(body.deleted)} deleted` };
  const rows = rowsOf(body);
  const [count, cut] = [rows.rows.length, rows.rows.length > rowsMax ? ` (${rowsMax} are shown)` : ""];
  return { summary: `${group(count)} ${count === 1 ? "row" : "rows"}${cut}`, rows };
}

/** The text of the editor, and before it those that an example or a click has replaced. They outlast a reload. */
function useTexts(): [string[], (texts: string[]) => void] {
  const [texts, setTexts] = useState<string[]>(() => JSON.parse(sessionStorage.getItem(textsKey) ?? "null")
    ?? [examples.Statements]);
  return [texts, next => {
    setTexts(next.slice(-undoMax));
    sessionStorage.setItem(textsKey, JSON.stringify(next.slice(-undoMax)));
  }];
}

/** SPARQL, with the answer as a table or a graph. It runs no query unasked, because the first one makes the node build
 * its index. */
export function Query(): View {
  const [[texts, setTexts], [isGraph, setGraph]] = [useTexts(), useState(false)];
  const [result, setResult] = useState<Result>({ summary: "Run a query to see its result." });
  const [running, latest] = [useRef<{ stop?: AbortController }>(undefined), useRef(texts)];
  const text = (latest.current = texts).at(-1)!;
  const replace = (next: string) => next === latest.current.at(-1) || setTexts([...latest.current, next]);

  async function run(sparql: string, parameters = ""): Promise<void> {
    if (running.current || (canDelete(sparql) && !await agreesTo(deletion)))
      return;
    const [stop, started] = [isUpdate(sparql) ? undefined : new AbortController(), performance.now()];
    running.current = { stop };
    setResult({ summary: "Running…" });
    const headers = { "content-type": `application/sparql-${stop ? "query" : "update"}` };
    const init = { method: "POST", signal: stop?.signal, body: sparql, headers };
    const next = await request(`sparql${parameters}`, init, resultOf, changeMilliseconds).then(
      found => ({ ...found, summary: `${found.summary} in ${group(Math.round(performance.now() - started))} ms` }),
      error => ({ summary: stop?.signal.aborted ? "Stopped." : describe(error), isRefused: true }));
    running.current = undefined;
    setResult(next);
  }

  function explore(iri: string): void {
    const sparql = `SELECT ?s ?p ?o {\n  VALUES (?s ?o) { (<${iri}> UNDEF) (UNDEF <${iri}>) }\n`
      + "  { ?s ?p ?o } UNION { GRAPH ?g { ?s ?p ?o } }\n} LIMIT 100";
    replace(sparql);
    void run(sparql);
  }

  const start = (name: string, parameters: string, look: string) => el("button", {
    "type": "button", "class": look, "aria-disabled": running.current && true,
    "onClick": (event: Event) => isRepeat(event) || run(text, parameters),
  }, name);
  return el("main", { class: "query" },
    card("SPARQL", "asking",
      el("textarea", {
        "rows": 7, "spellcheck": false, "aria-label": "SPARQL", "value": text,
        "onInput": (event: Event) => setTexts([...texts.slice(0, -1), (event.target as HTMLTextAreaElement).value]),
        "onKeyDown": (event: KeyboardEvent) =>
          event.key === "Enter" && (event.ctrlKey || event.metaKey) && !event.repeat && run(text),
      }),
      el("div", { class: "tools" }, start("Run", "", "button primary"), start("Explain", "?explain=analyze", "button"),
        running.current?.stop && button("Stop", () => running.current?.stop?.abort()),
        el("span", { class: "dim grow" }, "Ctrl+Enter runs it"),
        texts.length > 1 && button("Previous query", () => setTexts(texts.slice(0, -1))),
        Object.entries(examples).map(([name, sparql]) => button(name, () => replace(sparql), { class: "example" })))),
    card("Result", "answer",
      el("div", { class: "tools" }, button("Table", () => setGraph(false), { "aria-pressed": !isGraph }),
        button("Graph", () => setGraph(true), { "aria-pressed": isGraph }),
        el("span", { class: result.isRefused ? "refused" : "dim", role: "status" }, withCode(result.summary))),
      useMemo(() => viewOf(result, isGraph, explore), [result, isGraph])));
}

function viewOf({ rows, plan }: Result, isGraph: boolean, explore: (iri: string) => void): Child {
  if (!rows)
    return plan && el("pre", { tabindex: 0 }, plan);
  const cells = rows.rows.slice(0, rowsMax).map(row => row.map(term => term && cell(term, explore)));
  return isGraph ? drawGraph(linksOf(rows), explore) : table(rows.columns, cells, "Nothing matches.");
}

/** An IRI is never rendered as a hyperlink, because stored data is untrusted. */
function cell(term: Term, explore: (iri: string) => void): View {
  if (term.type !== "uri")
    return el("bdi", { title: term.datatype }, written(term));
  const short = written(term).replace(/([0-9a-f]{12})[0-9a-f]{52}/, "$1…");
  return button(short, () => explore(term.value), { class: "iri", title: term.value });
}
