import { check, SpaceError } from '../core/errors.js';
import { formatLine, type Quad, type Statement, statement, type Term } from '../core/nquads.js';
import { type Dataset, defaultGraph, type EngineQuad, termOf } from './dataset.js';
import { KeyValues } from './key-values.js';

/** The terms of a solution, by the names of their variables. */
export type Row = Readonly<Partial<Record<string, Term>>>;

/** Deletions apply before insertions. */
export interface Changes {
  readonly delete?: Iterable<Quad>;
  readonly insert?: Iterable<Quad>;
}

export interface Counts {
  readonly deleted: number;
  readonly inserted: number;
}

export interface GraphSource {
  dataset(): Dataset;
  update(transaction: () => Changes | undefined): Promise<Counts>;
}

const statementOf = ({ subject, predicate, object, graph }: EngineQuad): Statement => statement(
  termOf(subject), termOf(predicate), termOf(object), graph.termType === 'DefaultGraph' ? undefined : termOf(graph));

/** Queries read the device's copy, and send no request. */
export class Graph {
  readonly #source: GraphSource;

  /** @internal */
  constructor(source: GraphSource) {
    this.#source = source;
  }

  select(query: string): Row[] {
    const rows = this.#query(query);
    check(Array.isArray(rows) && rows.every(row => row instanceof Map), 'invalid', 'The query is not a SELECT query.');
    return rows.map(row => Object.fromEntries(Array.from(row, ([name, term]) => [name, termOf(term)])));
  }

  ask(query: string): boolean {
    const answer = this.#query(query);
    check(typeof answer === 'boolean', 'invalid', 'The query is not an ASK query.');
    return answer;
  }

  construct(query: string): Statement[] {
    const quads = this.#query(query);
    check(Array.isArray(quads) && !(quads[0] instanceof Map), 'invalid', 'The query is not CONSTRUCT or DESCRIBE.');
    return (quads as EngineQuad[]).map(statementOf);
  }

  /** The statements with these terms, in the default graph unless the pattern names one. */
  match({ subject, predicate, object, graph }: Partial<Statement> = {}): Statement[] {
    return this.#source.dataset().store.match(subject, predicate, object, graph ?? defaultGraph).map(statementOf);
  }

  /** All statements, as they were written. */
  toNQuads(): string {
    return Array.from(this.#source.dataset().lines(), formatLine).join('');
  }

  /**
   * Reads to the end of the log, and writes what the transaction returns. If another device writes first, the
   * transaction runs again, so it must have no other effect. Updates are thus serializable.
   */
  update(transaction: (graph: Graph) => Changes | undefined): Promise<Counts> {
    return this.#source.update(() => transaction(this));
  }

  /** The same store as `KeyValues` of C# and `quil hg kv`. */
  keyValues(name = 'kv'): KeyValues {
    return new KeyValues(this, name);
  }

  #query(query: string) {
    try {
      return this.#source.dataset().store.query(query);
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      throw new SpaceError('invalid', `The query has failed: ${reason}`, { cause });
    }
  }
}
