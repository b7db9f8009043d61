import "./query.css";
import { session } from "./api";
import { card, el, table, text } from "./dom";
import { group } from "./format";
import { edgesExample } from "./query-edges";
import { drawGraph, Link, Term, written } from "./query-graph";

type Row = (Term | undefined)[];
interface Rows { columns: string[]; rows: Row[] }
interface Results { head: { vars: string[] }; results: { bindings: Record<string, Term>[] }; boolean?: boolean }
type Described = Record<string, string | (string | Record<string, string>)[]>;

const rowsMax = 500;
const answerBytesMax = 32 << 20;
const rdfType = "http://www.w3.org/1999/02/22-rdf-syntax-ns#type";

const examples: Record<string, string> = {
  "Statements": "SELECT ?s ?p ?o {\n  { ?s ?p ?o } UNION { GRAPH ?g { ?s ?p ?o } }\n} LIMIT 60",
  "Largest files": "SELECT ?bucket ?name ?size {\n  ?file osx:inBucket ?bucket ; os:FileName ?name ; os:FileSize ?size"
    + "\n} ORDER BY DESC(?size) LIMIT 20",
  "Graphs": "SELECT ?graph (COUNT(*) AS ?statements) {\n  GRAPH ?graph { ?s ?p ?o }\n} GROUP BY ?graph",
  "Hyperedges": edgesExample,
  "Insert": "PREFIX : <http://example.org/>\nINSERT DATA {\n  :ada :knows :charles, :mary ; :born 1815 .\n"
    + "  :charles :built :engine ; :knows :mary .\n}",
};

/** Decides by the first keyword after the PREFIX and BASE declarations. */
function isUpdate(sparql: string): boolean {
  return /^\s*(INSERT|DELETE|WITH|CLEAR|DROP|CREATE|LOAD|COPY|MOVE|ADD)\b/i
    .test(sparql.replace(/<[^<>\s]*>|#.*|\bPREFIX\s+[^\s:]*:|\bBASE\b/gi, ""));
}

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

function button(title: string, press: () => void, className = ""): HTMLButtonElement {
  const made = el("button", { type: "button", class: className }, title);
  made.addEventListener("click", press);
  return made;
}

/** SPARQL, with the answer as a table or a graph. */
export class Query {
  readonly root = el("main", { class: "query" });
  private readonly editor = el("textarea", { rows: "7", spellcheck: "false", "aria-label": "SPARQL" });
  private readonly status = el("span", { class: "dim", role: "status" }, "Run a query to see its result.");
  private readonly shown = el("div");
  private readonly stop = button("Stop", () => this.running?.abort());
  private readonly asTable = button("Table", () => this.show(false));
  private readonly asGraph = button("Graph", () => this.show(true));
  private running?: AbortController;
  private answer?: Rows;
  private isGraph = false;

  constructor() {
    this.editor.value = sessionStorage.getItem("quil-query") ?? examples.Statements;
    this.editor.addEventListener("keydown", event => {
      if (event.key === "Enter" && (event.ctrlKey || event.metaKey))
        void this.run();
    });
    this.stop.hidden = true;
    this.root.append(
      card("SPARQL", "asking", this.editor, el("div", { class: "tools" },
        button("Run", () => void this.run(), "go"), button("Explain", () => void this.run("?explain=analyze")),
        this.stop, el("span", { class: "dim grow" }, "Ctrl+Enter runs it"),
        ...Object.entries(examples)
            .map(([name, sparql]) => button(name, () => this.editor.value = sparql, "example")))),
      card("Result", "answer", el("div", { class: "tools" }, this.asTable, this.asGraph, this.status), this.shown));
    this.show(false);
  }

  /** Runs no query unasked, because the first one makes the node build its index. */
  async load(): Promise<void> {
    this.editor.focus();
  }

  async refresh(): Promise<void> {
    // Results are not polled.
  }

  private async run(parameters = ""): Promise<void> {
    this.running?.abort();
    const running = this.running = new AbortController();
    const [sparql, started] = [this.editor.value, performance.now()];
    this.answer = undefined;
    this.stop.hidden = isUpdate(sparql);
    this.show(this.isGraph);
    this.tell("Running…");
    try {
      sessionStorage.setItem("quil-query", sparql);
      const outcome = await this.take(await fetch(`/api/v1/sparql${parameters}`, {
        method: "POST", signal: running.signal, body: sparql,
        headers: {
          "content-type": `application/sparql-${isUpdate(sparql) ? "update" : "query"}`,
          accept: "application/json", "x-quil-csrf": session.csrf,
        },
      }));
      this.tell(`${outcome} in ${group(Math.round(performance.now() - started))} ms`);
    } catch (error) {
      if (this.running === running)
        this.tell(running.signal.aborted ? "Stopped." : (error as Error).message, "refused");
    }
    this.stop.hidden ||= this.running === running;
  }

  /** Renders a response and returns a short summary of it. */
  private async take(answer: Response): Promise<string> {
    if (Number(answer.headers.get("content-length")) > answerBytesMax) {
      await answer.body?.cancel();
      throw new Error("The result is too large to display: add a LIMIT, or use `quil hg query`.");
    }
    if (answer.headers.get("content-type")?.startsWith("text/plain")) {
      this.shown.replaceChildren(el("pre", {}, await answer.text()));
      return "Planned and run";
    }
    const body = await answer.json();
    if (!answer.ok)
      throw new Error([body.error.message, body.error.hint].filter(Boolean).join(" — "));
    if ("inserted" in body)
      return `${group(body.inserted)} inserted, ${group(body.deleted)} deleted`;
    const count = (this.answer = rowsOf(body)).rows.length;
    this.show(this.isGraph);
    return `${group(count)} ${count === 1 ? "row" : "rows"}${count > rowsMax ? ` (${rowsMax} are shown)` : ""}`;
  }

  private show(isGraph: boolean): void {
    this.isGraph = isGraph;
    this.asTable.ariaPressed = String(!isGraph);
    this.asGraph.ariaPressed = String(isGraph);
    if (this.answer === undefined) {
      this.shown.replaceChildren();
    } else if (isGraph) {
      this.shown.replaceChildren(...drawGraph(linksOf(this.answer), iri => this.explore(iri)));
    } else {
      const rows = table(this.answer.columns, "Nothing matches.");
      rows.rows(this.answer.rows.slice(0, rowsMax).map(row => row.map(term => term && this.cell(term))));
      this.shown.replaceChildren(rows.root);
    }
  }

  /** An IRI is never rendered as a hyperlink, because stored data is untrusted. */
  private cell(term: Term): HTMLElement {
    if (term.type !== "uri")
      return el("bdi", { title: term.datatype ?? "" }, written(term));
    const short = written(term).replace(/([0-9a-f]{12})[0-9a-f]{52}/, "$1…");
    return Object.assign(button(short, () => this.explore(term.value), "iri"), { title: term.value });
  }

  private explore(iri: string): void {
    this.editor.value = `SELECT ?s ?p ?o {\n  VALUES (?s ?o) { (<${iri}> UNDEF) (UNDEF <${iri}>) }\n`
      + "  { ?s ?p ?o } UNION { GRAPH ?g { ?s ?p ?o } }\n} LIMIT 100";
    void this.run();
  }

  private tell(message: string, className = "dim"): void {
    text(this.status, message);
    this.status.className = className;
  }
}
