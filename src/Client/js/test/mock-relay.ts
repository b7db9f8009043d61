// A relay in memory, written from the reference. It checks every signature.
import { type Bytes, bytes, equal, fromHex, join, list, toHex, u64, unshared, zeros } from '../src/core/bytes.js';
import { hash, verify } from '../src/core/crypto.js';
import { decodeEntry, hashOf, type Header, writeMessage } from '../src/core/entry.js';
import { partHash } from '../src/core/parts.js';
import { requestMessage } from '../src/device/relay.js';
import { Locks } from '../src/device/store.js';

interface Stored {
  entry: Bytes;
  header: Header;
  hash: Bytes;
}

interface Space {
  log: Stored[];
  parts: Map<string, Bytes>;
  isDeleted: boolean;
}

interface Contents {
  spaces: Map<string, Space>;
  welcomes: Map<string, { box: Bytes; isPermanent: boolean; claim?: Bytes }>;
}

export interface Request {
  readonly method: string;
  /** After the relay's base. */
  readonly path: string;
  readonly body: Bytes;
}

const pageEntries = 5;

class Refusal extends Error {
  constructor(readonly status: number, readonly code: string) {
    super(code);
  }
}

function demand(condition: unknown, status: number, code: string): asserts condition {
  if (!condition) throw new Refusal(status, code);
}

const floorOf = (space: Space) => space.log.at(-1)?.header.floor ?? 0;
const untrimmed = (space: Space) =>
  space.log.filter(({ header }) => header.kind === 'epoch' || header.position >= floorOf(space));

export class MockRelay {
  readonly requests: Request[] = [];
  contents: Contents = { spaces: new Map(), welcomes: new Map() };
  /** What pages report. It is not enforced. */
  bytesMax = 2 ** 28;
  tamper: (entries: Bytes[]) => Bytes[] = entries => entries;
  fault: (request: Request) => 'lose request' | 'lose answer' | Response | undefined = () => undefined;
  /** Runs before a request is served. */
  before: (request: Request) => Promise<unknown> | undefined = () => undefined;
  readonly #locks = new Locks();
  readonly #appends = new EventTarget();

  constructor(readonly now: () => number) {}

  bytesOf(id: string): number {
    const space = this.#space(id);
    const pieces = [...untrimmed(space).map(({ entry }) => entry), ...space.parts.values()];
    return pieces.reduce((sum, piece) => sum + piece.length, 0);
  }

  readonly fetch: typeof fetch = async (input, init = {}) => {
    const url = new URL(String(input));
    const path = url.pathname.replace('/.quil/spaces/notes/', '');
    const request = { method: init.method ?? 'GET', path: path + url.search, body: init.body as Bytes ?? zeros(0) };
    this.requests.push(request);
    await this.before(request);
    const fault = this.fault(request);
    if (fault instanceof Response) return fault;
    if (fault === 'lose request') throw new TypeError('fetch failed');
    if (Number(url.searchParams.get('wait')) > 0) await this.#wait(path, url.searchParams, init.signal);
    const response = await this.#locks.run('', () => this.#serve(request, path.split('/'), url.searchParams)).then(
      body => new Response(body && unshared(body), { status: body ? 200 : 204 }),
      (error: unknown) => {
        if (!(error instanceof Refusal)) throw error;
        return Response.json({ error: { code: error.code, message: error.code, hint: '' } }, { status: error.status });
      });
    response.headers.set('date', new Date(this.now()).toUTCString());
    if (fault === 'lose answer') throw new TypeError('fetch failed');
    return response;
  };

  async #wait(id: string, query: URLSearchParams, signal: AbortSignal | null | undefined): Promise<void> {
    if (this.contents.spaces.get(id)?.log.length !== Number(query.get('from'))) return;
    signal?.throwIfAborted();
    await new Promise((resolve, reject) => {
      this.#appends.addEventListener(id, resolve, { once: true });
      signal?.addEventListener('abort', reject);
    });
  }

  async #serve({ method, body }: Request, [id = '', kind, name = '']: string[], query: URLSearchParams) {
    if (id === 'welcomes') return this.#claim(kind ?? '', body);
    if (method === 'POST') return this.#append(id, body);
    const space = this.#space(id);
    const last = space.log.at(-1) as Stored;
    const signed = (action: number, subject: Bytes, detail?: Bytes) => demand(verify(last.header.writeKey,
      requestMessage(fromHex(id), action, subject, detail), fromHex(query.get('signature') ?? '')), 403, 'stale-key');

    switch (`${method} ${kind ?? 'space'}`) {
      case 'GET space': {
        const entries = untrimmed(space).filter(({ header }) => header.position >= Number(query.get('from')));
        return join(u64(space.log.length), u64(floorOf(space)), last.hash, u64(this.bytesOf(id)), u64(this.bytesMax),
          list(this.tamper(entries.slice(0, pageEntries).map(({ entry }) => entry)).map(bytes)));
      }
      case 'GET parts':
        demand(space.parts.has(name), 404, 'no-part');
        return space.parts.get(name);
      case 'PUT parts':
        signed(1, await partHash(body));
        return void space.parts.set(name, body);
      case 'PUT welcomes':
        signed(query.has('permanent') ? 3 : 2, fromHex(name), await hash('welcome', body));
        return void this.contents.welcomes.set(name, { box: body, isPermanent: query.has('permanent') });
      case 'DELETE welcomes':
        signed(4, fromHex(name));
        return void this.contents.welcomes.delete(name);
      default:
        signed(5, last.hash);
        space.isDeleted = true;
        return void this.#appends.dispatchEvent(new Event(id));
    }
  }

  #space(id: string): Space {
    const space = this.contents.spaces.get(id);
    demand(space, 404, 'no-space');
    demand(!space.isDeleted, 410, 'deleted');
    return space;
  }

  #claim(name: string, claim: Bytes): Bytes {
    const welcome = this.contents.welcomes.get(name);
    demand(welcome, 404, 'no-welcome');
    demand(welcome.isPermanent || equal(welcome.claim ??= claim, claim), 410, 'claimed');
    return welcome.box;
  }

  async #append(id: string, entry: Bytes): Promise<undefined> {
    const decoded = decodeEntry(entry);
    const { header } = decoded;
    const stored = { entry, header, hash: await hashOf(decoded) };
    const isNew = header.position === 0 && !this.contents.spaces.has(id);
    const space: Space = isNew ? { log: [], parts: new Map(), isDeleted: false } : this.#space(id);
    if (untrimmed(space).some(other => equal(other.hash, stored.hash))) return;
    const last = space.log.at(-1);
    demand(header.position === space.log.length && equal(header.previous, last?.hash ?? zeros(32)), 409, 'conflict');
    demand(verify((last ?? stored).header.writeKey, writeMessage(fromHex(id), stored.hash), decoded.signature),
      403, 'stale-key');
    demand(header.parts.every(part => space.parts.has(toHex(part))), 409, 'missing-part');
    space.log.push(stored);
    for (const old of space.log.slice(last?.header.floor, header.floor)) {
      for (const part of old.header.parts) space.parts.delete(toHex(part));
    }
    this.contents.spaces.set(id, space);
    this.#appends.dispatchEvent(new Event(id));
  }
}
