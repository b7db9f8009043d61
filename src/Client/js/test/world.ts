// Devices on a mock relay, with seeded randomness and a clock that only tests move.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import * as oxigraph from 'oxigraph';
import type { Client } from '../src/client.js';
import type { Bytes } from '../src/core/bytes.js';
import type { Random } from '../src/core/crypto.js';
import type { ErrorCode } from '../src/core/errors.js';
import type { PrivateChat } from '../src/device/chat.js';
import type { Environment } from '../src/device/environment.js';
import type { Log } from '../src/device/log.js';
import { loadProfile } from '../src/device/profile.js';
import { Relay } from '../src/device/relay.js';
import { logAt } from '../src/device/setup.js';
import { MemoryStore, type Store } from '../src/device/store.js';
import { opener } from '../src/opening.js';
import { MockRelay, type Request } from './mock-relay.js';

export const day = 86_400_000;
export const relayUrl = 'https://relay.test/notes';

export function seeded(seed: string | number): Random {
  let calls = 0;
  return length =>
    new Uint8Array(createHash('shake256', { outputLength: length }).update(`${seed} ${calls++}`).digest());
}

export const below = (random: Random, bound: number): number => Buffer.from(random(4)).readUInt32BE() % bound;

export const fails = (work: Promise<unknown>, code: ErrorCode, position?: number): Promise<void> =>
  assert.rejects(work, { code, ...position !== undefined && { position } });

export const isAppend = ({ method, path }: Request): boolean => method === 'POST' && !path.startsWith('welcomes');

export async function said(chat: PrivateChat): Promise<string[]> {
  await chat.sync();
  return (await chat.read()).map(message => `${message.from}: ${message.text}`);
}

/** Remembers every value that was written. */
class WatchedStore extends MemoryStore {
  readonly written: Bytes[] = [];
  readonly folders = new Set<string>();

  override put(folder: string, name: string, value: Bytes): Promise<void> {
    this.written.push(value);
    this.folders.add(folder);
    return super.put(folder, name, value);
  }

  async files(): Promise<[string, string, Bytes][]> {
    const files: [string, string, Bytes][] = [];
    for (const folder of this.folders) {
      for (const name of await this.names(folder)) files.push([folder, name, await this.get(folder, name) as Bytes]);
    }
    return files;
  }
}

export class World {
  readonly relay = new MockRelay(() => this.now + (this.skews.get('relay') ?? 0));
  /** The errors of the clocks, by the names of the devices. */
  readonly skews = new Map<string, number>();
  readonly notices: string[] = [];
  readonly random = seeded('world');
  now = Date.UTC(2030, 0);
  readonly #stores = new Map<string, WatchedStore>();

  readonly opener = opener(async keys => this.store(keys), store => this.#environment(store));

  #environment(store: Store): Environment {
    return {
      store,
      fetch: this.relay.fetch,
      random: this.random,
      now: () => this.now + (this.skews.get([...this.#stores].find(([, one]) => one === store)?.[0] ?? '') ?? 0),
      pause: () => setImmediate(),
      notice: text => void this.notices.push(text),
    };
  }

  async personalLog(keys: string): Promise<Log> {
    const environment = this.#environment(this.store(keys));
    const { personal } = await loadProfile(environment.store) ?? assert.fail();
    return logAt({ environment, relay: new Relay(relayUrl, environment) }, personal);
  }

  /** From the next append on, the relay's answers are lost. */
  loseAnswers(): void {
    let isDown = false;
    this.relay.fault = request => {
      isDown ||= isAppend(request);
      return isDown ? 'lose answer' : undefined;
    };
  }

  store(keys: string): WatchedStore {
    const store = this.#stores.get(keys) ?? new WatchedStore();
    this.#stores.set(keys, store);
    return store;
  }

  /** A second call is a second tab. */
  async open(keys: string): Promise<Client> {
    return this.opener[await this.opener.exists(keys) ? 'open' : 'create'](keys, relayUrl, { oxigraph, device: keys });
  }

  async link(user: Client, keys: string): Promise<Client> {
    return this.opener.link(keys, relayUrl, await user.addDevice(keys), { oxigraph });
  }

  recover(keys: string, words: string | undefined): Promise<Client> {
    return this.opener.recover(keys, relayUrl, words ?? '', { oxigraph });
  }

  async copy(from: string, to: string): Promise<void> {
    for (const file of await this.store(from).files()) await this.store(to).put(...file);
  }

  /** Ann has created the chat, and Bob has joined it. */
  async club(options: { forgetful?: boolean; keepSeconds?: number } = {}) {
    const [ann, bob] = [await this.open('ann'), await this.open('bob')];
    const anns = await ann.createChat('club', { as: 'ann', ...options });
    await bob.join(await anns.invite('bob'));
    return { ann, bob, anns, bobs: await bob.chat('club') };
  }
}
