// The requests to a relay. All can be repeated, so this module retries them.
import { type Bytes, decode, join, toHex, u8, unshared, zeros } from '../core/bytes.js';
import { hash, sign, signingKey, tag } from '../core/crypto.js';
import { entryBytesMax } from '../core/entry.js';
import { check, hasCode, relayCodes, SpaceError } from '../core/errors.js';
import { collect, partBytesMax, partHash } from '../core/parts.js';
import { type Stated, tolerance, twoClocks, type TwoClocks } from '../core/time.js';
import { backoff, type Environment } from './environment.js';

const attemptsMax = 5;
const silenceMax = 45_000;
const slowestBytesPerSecond = 8000;

export interface Page {
  readonly end: number;
  readonly floor: number;
  readonly hash: Bytes;
  readonly bytesUsed: number;
  readonly bytesAllowed: number;
  readonly entries: readonly Bytes[];
}

/** A space's id, and the seed of its newest write key. */
export interface Authority {
  readonly id: Bytes;
  readonly writer: Bytes;
}

/** Returns a presigned URL for a PUT of this key in the relay's bucket. */
export type Grant = (key: string) => Promise<string>;

interface Call {
  readonly body?: Bytes;
  readonly answerMax?: number;
  readonly signal?: AbortSignal | undefined;
}

export const decodePage = (encoded: Bytes): Page => decode(encoded, reader => ({
  end: reader.u64(),
  floor: reader.u64(),
  hash: reader.fixed(32),
  bytesUsed: reader.u64(),
  bytesAllowed: reader.u64(),
  entries: reader.list(() => reader.bytes(entryBytesMax)),
}));

export const requestMessage = (id: Bytes, action: number, subject: Bytes, detail = zeros(32)): Bytes =>
  join(tag('request'), id, u8(action), subject, detail);

const signature = ({ id, writer }: Authority, action: number, subject: Bytes, detail?: Bytes): string =>
  `signature=${toHex(sign(signingKey(writer), requestMessage(id, action, subject, detail)))}`;

export class Relay {
  readonly url: string;
  readonly bucket: string;
  readonly #base: string;
  readonly #environment: Environment;
  readonly #grant: Grant | undefined;
  #stated: Stated | undefined;
  #hasTold = false;

  constructor(url: string | URL, environment: Environment, grant?: Grant) {
    const parsed = URL.canParse(url) ? new URL(url) : undefined;
    const bucket = /^\/([^/]+)\/?$/.exec(parsed?.pathname ?? '')?.[1];
    check(parsed && /^https?:$/.test(parsed.protocol) && bucket, 'invalid',
      'The URL of a relay must have the form https://HOST/BUCKET.');
    this.url = `${parsed.origin}/${bucket}`;
    this.bucket = bucket;
    this.#base = `${parsed.origin}/.quil/spaces/${bucket}/`;
    this.#environment = environment;
    this.#grant = grant;
  }

  /** The device's clock, beside the time that the relay has stated last. */
  get now(): TwoClocks {
    return twoClocks(this.#environment.now(), this.#stated);
  }

  async read(id: Bytes, from: number, waitSeconds = 0, signal?: AbortSignal): Promise<Page> {
    const path = `${toHex(id)}?from=${from}&wait=${waitSeconds}`;
    return decodePage(await this.#call('GET', path, { answerMax: 4 * 2 ** 20, signal }));
  }

  /** Any error but `unavailable` means that this call has not stored the entry. A full space takes a repair. */
  async append(id: Bytes, position: number, entry: Bytes, isRepair = false): Promise<void> {
    const grant = position === 0 ? await this.#grant?.(`${toHex(id)}/0`) : undefined;
    const query = grant ? `?grant=${encodeURIComponent(grant)}` : isRepair ? '?repair=true' : '';
    await this.#call('POST', toHex(id) + query, { body: entry });
  }

  async deleteSpace(by: Authority, lastHash: Bytes): Promise<void> {
    await this.#call('DELETE', `${toHex(by.id)}?${signature(by, 5, lastHash)}`);
  }

  async putPart(by: Authority, part: Bytes): Promise<void> {
    const name = await partHash(part);
    await this.#call('PUT', `${toHex(by.id)}/parts/${toHex(name)}?${signature(by, 1, name)}`, { body: part });
  }

  getPart(id: Bytes, name: Bytes): Promise<Bytes> {
    return this.#call('GET', `${toHex(id)}/parts/${toHex(name)}`, { answerMax: partBytesMax });
  }

  async putWelcome(by: Authority, name: Bytes, box: Bytes, isPermanent: boolean): Promise<void> {
    const boxHash = await hash('welcome', box);
    const query = `hash=${toHex(boxHash)}&${signature(by, isPermanent ? 3 : 2, name, boxHash)}`;
    const path = `${toHex(by.id)}/welcomes/${toHex(name)}?${query}${isPermanent ? '&permanent=true' : ''}`;
    await this.#call('PUT', path, { body: box });
  }

  async deleteWelcome(by: Authority, name: Bytes): Promise<void> {
    await this.#call('DELETE', `${toHex(by.id)}/welcomes/${toHex(name)}?${signature(by, 4, name)}`);
  }

  claimWelcome(name: Bytes, claim: Bytes): Promise<Bytes> {
    return this.#call('POST', `welcomes/${toHex(name)}`, { body: claim, answerMax: 256 * 1024 });
  }

  async #call(method: string, path: string, call: Call = {}): Promise<Bytes> {
    const isAppend = method === 'POST' && !path.startsWith('welcomes/');
    let unknown: SpaceError | undefined;
    for (let attempt = 1; ; attempt++) {
      const answer = await this.#send(method, path, call);
      if (answer instanceof Uint8Array) return answer;
      const { error, retryAfter } = answer;
      if (hasCode(error, 'unavailable')) unknown = error;
      if (!hasCode(error, 'unavailable', 'limited') || attempt === attemptsMax || retryAfter > 30_000) {
        // A refusal says nothing about an earlier attempt that had no answer.
        throw isAppend && unknown ? unknown : error;
      }
      await this.#environment.pause(retryAfter || backoff(this.#environment, attempt, 125, 2000), call.signal);
    }
  }

  async #send(method: string, path: string, call: Call): Promise<Bytes | { error: SpaceError; retryAfter: number }> {
    const { body, answerMax = 0, signal } = call;
    signal?.throwIfAborted();
    const stop = new AbortController();
    const abort = () => stop.abort();
    let timer = setTimeout(abort, silenceMax + (body?.length ?? 0) / slowestBytesPerSecond * 1000);
    signal?.addEventListener('abort', abort);
    try {
      const response = await this.#environment.fetch(this.#base + path, {
        method, body: body && unshared(body), signal: stop.signal,
        cache: 'no-store', credentials: 'omit', redirect: 'error', referrerPolicy: 'no-referrer',
      });
      if (response.ok) this.#hear(Date.parse(response.headers.get('date') ?? ''));
      const answer = !response.body ? zeros(0) : await collect(response.body, Math.max(answerMax, 16_384), () => {
        clearTimeout(timer);
        timer = setTimeout(abort, silenceMax);
      });
      if (answer && (response.status === 200 || response.status === 204)) return answer;
      return { error: this.#refusal(response, answer), retryAfter: Number(response.headers.get('retry-after')) * 1000 };
    } catch (cause) {
      signal?.throwIfAborted();
      const error = new SpaceError('unavailable', `The relay ${this.url} does not answer.`, { cause });
      return { error, retryAfter: 0 };
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
    }
  }

  #hear(time: number): void {
    if (Number.isNaN(time)) return;
    const own = this.#environment.now();
    this.#stated = { time, lead: time - own };
    if (Math.abs(time - own) <= tolerance || this.#hasTold) return;
    this.#hasTold = true;
    this.#environment.notice(`This device's clock says ${new Date(own).toUTCString()}, but the relay's `
      + `${new Date(time).toUTCString()}. Correct the clock and the time zone, or tell the relay's operator.`);
  }

  #refusal({ status }: Response, answer: Bytes | undefined): SpaceError {
    const { code, message, hint } = errorIn(answer);
    const known = relayCodes.find(one => one === code);
    if (known) {
      const said = [message, hint].filter(part => typeof part === 'string' && part).join('; ');
      return new SpaceError(known, `The relay has refused: ${said.replace(/\p{Cc}/gu, ' ') || known}`);
    }
    if (status === 413) {
      return new SpaceError('too-large',
        `A proxy in front of ${this.url} refuses a request of this size. Its operator must allow bodies of 2 MiB.`);
    }
    // A proxy has answered, or the address is not a relay's.
    return new SpaceError(status === 429 ? 'limited' : status >= 400 && status < 500 ? 'not-enabled' : 'unavailable',
      `${this.url} has answered with status ${status}, but not as a relay does. Check the address.`);
  }
}

function errorIn(answer: Bytes | undefined): Record<string, unknown> {
  try {
    return { ...JSON.parse(new TextDecoder().decode(answer)).error };
  } catch {
    return {};
  }
}
