// The statements of a graph in memory. Oxigraph answers queries, but it rewrites numbers and dates, so that two
// statements can become one. The original lines therefore decide what is deleted and what enters a snapshot.
import { formatLine, formatTerm, iri, type Line, literal, parseTerm, type Term, toStatement } from '../core/nquads.js';

interface EngineTerm {
  readonly termType: string;
  readonly value: string;
}

export interface EngineQuad {
  readonly subject: EngineTerm;
  readonly predicate: EngineTerm;
  readonly object: EngineTerm;
  readonly graph: EngineTerm;
}

interface EngineStore {
  add(quad: object): void;
  delete(quad: object): void;
  load(text: string, options: { format: string; lenient: boolean }): void;
  match(...terms: (object | null | undefined)[]): EngineQuad[];
  update(update: string): void;
  query(query: string): boolean | string | Map<string, EngineTerm>[] | EngineQuad[];
}

/** The part of the module `oxigraph` that this package uses. */
export interface Oxigraph {
  readonly Store: new () => EngineStore;
}

export const defaultGraph = { termType: 'DefaultGraph', value: '' } as const;
const batchLines = 10_000;

const isTyped = (object: string) => object.startsWith('"') && object.endsWith('>');
const keyOf = ([subject, predicate, , graph]: Line) => `${subject} ${predicate} ${graph}`;
const distinct = (lines: readonly Line[]) => new Map(lines.map(line => [formatLine(line), line]));
const lengthOf = (lines: readonly Line[]) => lines.reduce((sum, line) => sum + formatLine(line).length, 0);

function lineOf(key: string, object: string): Line {
  const [subject = '', predicate = '', graph = ''] = key.split(' ');
  return [subject, predicate, object, graph];
}

function quadOf(line: Line): object {
  const { graph = defaultGraph, ...terms } = toStatement(line);
  return { termType: 'Quad', value: '', ...terms, graph };
}

/** Copies a term out of the engine's memory. */
export function termOf(term: EngineTerm): Term {
  if (term.termType === 'NamedNode') return iri(term.value);
  if (term.termType === 'BlankNode') return { termType: 'BlankNode', value: term.value };
  const { language, datatype } = term as EngineTerm & { language: string; datatype: EngineTerm };
  return literal(term.value, language || iri(datatype.value));
}

export class Dataset {
  readonly store: EngineStore;
  /** How many statements have both a blank node and a term that Oxigraph refuses. Queries omit them. */
  hidden = 0;
  #size = { statements: 0, characters: 0 };
  readonly #scratch: EngineStore;
  /** The objects, by the other terms of their statements. */
  readonly #objects = new Map<string, string | Set<string>>();

  constructor(oxigraph: Oxigraph) {
    this.store = new oxigraph.Store();
    this.#scratch = new oxigraph.Store();
  }

  *lines(): Generator<Line> {
    for (const key of this.#objects.keys()) for (const object of this.#objectsAt(key)) yield lineOf(key, object);
  }

  apply(deleted: readonly Line[], inserted: readonly Line[]): void {
    const gone = deleted.filter(line => this.#delete(line));
    // Oxigraph loads some terms that it refuses elsewhere, so their statements can only be left out of a new load.
    const isReloaded = !gone.every(line => this.#accepts(() => this.store.delete(quadOf(line))));
    if (isReloaded) {
      this.store.update('CLEAR ALL');
      this.hidden = 0;
    }
    // A remaining statement may have shared its place in the store with a deleted one.
    for (const key of new Set(gone.filter(line => isTyped(line[2])).map(keyOf))) {
      for (const object of this.#objectsAt(key).filter(isTyped)) {
        this.#accepts(() => this.store.add(quadOf(lineOf(key, object))));
      }
    }
    const added = inserted.filter(line => this.#insert(line));
    this.#size = this.#sizeWith(gone, added);
    const fresh = isReloaded ? [...this.lines()] : added;
    for (let start = 0; start < fresh.length; start += batchLines) this.#load(fresh.slice(start, start + batchLines));
  }

  sizeAfter(deleted: readonly Line[], inserted: readonly Line[]): { statements: number; characters: number } {
    const wanted = distinct(inserted);
    const gone = [...distinct(deleted)].filter(([text, line]) => !wanted.has(text) && this.#has(line));
    return this.#sizeWith(gone.map(([, line]) => line), [...wanted.values()].filter(line => !this.#has(line)));
  }

  /** What really changes. A deletion covers all statements that queries cannot tell from the given one. */
  difference(deleted: readonly Line[], inserted: readonly Line[]): { deleted: Line[]; inserted: Line[] } {
    const wanted = distinct(inserted);
    const doomed = new Map<string, Set<string>>();
    for (const line of deleted) {
      doomed.set(keyOf(line), (doomed.get(keyOf(line)) ?? new Set<string>()).add(this.#asQueried(line[2])));
    }
    return {
      deleted: [...doomed].flatMap(([key, objects]) => this.#objectsAt(key)
        .filter(object => objects.has(this.#asQueried(object)))
        .map(object => lineOf(key, object))
        .filter(line => !wanted.has(formatLine(line)))),
      inserted: [...wanted.values()].filter(line => !this.#has(line)),
    };
  }

  #sizeWith(gone: readonly Line[], added: readonly Line[]) {
    const { statements, characters } = this.#size;
    return {
      statements: statements - gone.length + added.length, characters: characters - lengthOf(gone) + lengthOf(added),
    };
  }

  #asQueried(object: string): string {
    if (!isTyped(object)) return object;
    const quad = quadOf(['<urn:s>', '<urn:p>', object, '']);
    if (!this.#accepts(() => this.#scratch.add(quad))) return object;
    const [stored] = this.#scratch.match();
    this.#scratch.delete(quad);
    return formatTerm(stored ? termOf(stored.object) : parseTerm(object));
  }

  /** Loading text is much faster than adding statements, but it would rename blank nodes. */
  #load(lines: readonly Line[]): void {
    const hasBlank = (line: Line) => line.some(term => term.startsWith('_'));
    const text = lines.filter(line => !hasBlank(line)).map(formatLine).join('');
    const isLoaded = this.#accepts(() => this.store.load(text, { format: 'application/n-quads', lenient: true }));
    for (const line of isLoaded ? lines.filter(hasBlank) : lines) {
      if (!this.#accepts(() => this.store.add(quadOf(line)))) this.hidden++;
    }
  }

  /** Oxigraph is stricter about IRIs and languages than N-Quads is. */
  #accepts(work: () => void): boolean {
    try {
      work();
      return true;
    } catch (error) {
      if (error instanceof WebAssembly.RuntimeError) throw error;
      return false;
    }
  }

  #objectsAt(key: string): string[] {
    const objects = this.#objects.get(key) ?? [];
    return typeof objects === 'string' ? [objects] : [...objects];
  }

  #has(line: Line): boolean {
    const objects = this.#objects.get(keyOf(line));
    return typeof objects === 'object' ? objects.has(line[2]) : objects === line[2];
  }

  #insert(line: Line): boolean {
    if (this.#has(line)) return false;
    const objects = this.#objects.get(keyOf(line));
    if (typeof objects === 'object') objects.add(line[2]);
    else this.#objects.set(keyOf(line), objects === undefined ? line[2] : new Set([objects, line[2]]));
    return true;
  }

  #delete(line: Line): boolean {
    if (!this.#has(line)) return false;
    const objects = this.#objects.get(keyOf(line));
    if (typeof objects === 'object' && objects.size > 1) return objects.delete(line[2]);
    return this.#objects.delete(keyOf(line));
  }
}
