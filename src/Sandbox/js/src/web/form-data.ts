import { requireArguments, toUsv } from '../core/idl';
import { isFirstRuntime, refuse } from '../core/runtime';
import { Blob, File } from './blob';
import { EntryList } from './entry-list';

type Entry = [name: string, value: string | File];

function toEntry(name: string, value: unknown, filename?: string): Entry {
  if (!(value instanceof Blob)) {
    if (filename !== undefined) refuse('A value with a file name must be a Blob.');
    return [toUsv(name), toUsv(value)];
  }
  if (value instanceof File && filename === undefined) return [toUsv(name), value];
  return [toUsv(name), new File([value], filename ?? 'blob', value)];
}

export class FormData {
  readonly #entries = new EntryList<string | File>();

  constructor(form?: unknown) {
    if (form !== undefined) refuse('FormData takes no argument. Add its entries with append.');
  }

  append(name: string, value: unknown, filename?: string): void {
    requireArguments(arguments.length, 2, 'append');
    this.#entries.append(...toEntry(name, value, filename));
  }

  set(name: string, value: unknown, filename?: string): void {
    requireArguments(arguments.length, 2, 'set');
    this.#entries.set(...toEntry(name, value, filename));
  }

  delete(name: string) { this.#entries.delete(toUsv(name)); }
  get(name: string) { return this.#entries.get(toUsv(name)); }
  getAll(name: string) { return this.#entries.getAll(toUsv(name)); }
  has(name: string) { return this.get(name) !== null; }
  entries() { return isFirstRuntime ? [...this.#entries.entries()].values() : this.#entries.entries(); }
  keys() { return this.entries().map(([name]) => name); }
  values() { return this.entries().map(([, value]) => value); }
  [Symbol.iterator]() { return this.entries(); }

  forEach(callback: (value: string | File, name: string, form: FormData) => void, thisArg?: unknown): void {
    for (const [name, value] of this) callback.call(thisArg, value, name, this);
  }
}

const withCrLf = (text: string) => text.replace(/\r\n?|\n/g, '\r\n');
const quote = (name: string) => `"${name.replace(/[\r\n"]/g, encodeURIComponent)}"`;

/** Encodes a form as multipart/form-data. The type of the result has the boundary. */
export function encodeForm(form: FormData): Blob {
  const boundary = `form-${crypto.randomUUID()}`;
  const parts = [...form].flatMap(([name, value]) => {
    const start = `--${boundary}\r\nContent-Disposition: form-data; name=${quote(withCrLf(name))}`;
    if (typeof value === 'string') return [`${start}\r\n\r\n${withCrLf(value)}\r\n`];
    const type = value.type || 'application/octet-stream';
    return [`${start}; filename=${quote(value.name)}\r\nContent-Type: ${type}\r\n\r\n`, value, '\r\n'];
  });
  return new Blob([...parts, `--${boundary}--\r\n`], { type: `multipart/form-data; boundary=${boundary}` });
}
