import { Blob, File } from './blob';

type Entry = [name: string, value: string | File];

function toEntry(name: string, value: unknown, filename?: string): Entry {
  if (!(value instanceof Blob)) return [String(name), String(value)];
  if (value instanceof File && filename === undefined) return [String(name), value];
  return [String(name), new File([value], filename ?? 'blob', value)];
}

export class FormData {
  #entries: Entry[] = [];

  append(name: string, value: unknown, filename?: string): void {
    this.#entries.push(toEntry(name, value, filename));
  }

  set(name: string, value: unknown, filename?: string): void {
    const first = this.#entries.findIndex(([key]) => key === String(name));
    this.delete(name);
    this.#entries.splice(first < 0 ? this.#entries.length : first, 0, toEntry(name, value, filename));
  }

  delete(name: string): void {
    this.#entries = this.#entries.filter(([key]) => key !== String(name));
  }

  get(name: string) { return this.#entries.find(([key]) => key === String(name))?.[1] ?? null; }
  getAll(name: string) { return this.#entries.filter(([key]) => key === String(name)).map(([, value]) => value); }
  has(name: string) { return this.get(name) !== null; }
  entries() { return this.#entries.map((entry): Entry => [...entry]).values(); }
  keys() { return this.#entries.map(([name]) => name).values(); }
  values() { return this.#entries.map(([, value]) => value).values(); }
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
