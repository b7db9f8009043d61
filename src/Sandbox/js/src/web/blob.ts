import { type Bytes, concat, copyOf, isBinary, toBytes, toText } from '../core/bytes';
import { requireArguments, toDictionary, toEnum, toUsv } from '../core/idl';
import { isFirstRuntime } from '../core/runtime';
import { Content } from './content';

/** The bytes themselves, which the caller must not modify. */
export let bytesOfBlob: (blob: Blob) => Bytes;

export class Blob {
  readonly #bytes: Bytes;
  readonly #type: string;

  static {
    bytesOfBlob = blob => blob.#bytes;
  }

  constructor(parts: Iterable<unknown> = [], options?: BlobPropertyBag) {
    if (typeof parts !== 'object') throw new TypeError(`The parts of a Blob must be an array, not ${typeof parts}.`);
    const { endings = 'transparent' } = toDictionary(options, 'The options');
    const isNative = toEnum(endings, 'The option endings', ['transparent', 'native']) === 'native' && !isFirstRuntime;
    this.#bytes = concat([...parts].map(item => {
      if (item instanceof Blob) return item.#bytes;
      return isBinary(item) ? copyOf(item) : toBytes(isNative ? `${item}`.replace(/\r\n?/g, '\n') : String(item));
    }));
    const type = String(options?.type ?? '');
    this.#type = /^[ -~]*$/.test(type) ? type.toLowerCase() : '';
  }

  get size() { return this.#bytes.length; }
  get type() { return this.#type; }

  slice(start?: number, end?: number, type?: string) { return new Blob([this.#bytes.subarray(start, end)], { type }); }
  stream() { return new Content(this.#bytes).lazyStream(); }
  async arrayBuffer() { return this.#bytes.slice().buffer; }
  async bytes() { return this.#bytes.slice(); }
  async text() { return toText(this.#bytes); }
}

export class File extends Blob {
  readonly #name: string;
  readonly #lastModified: number;

  constructor(parts: Iterable<unknown>, name: string, options?: FilePropertyBag) {
    super(parts, options);
    requireArguments(arguments.length, 2, 'File');
    this.#name = toUsv(name);
    this.#lastModified = Number(options?.lastModified ?? Date.now());
  }

  get name() { return this.#name; }
  get lastModified() { return this.#lastModified; }
}
