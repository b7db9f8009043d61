// Builds entries, and says which changes a writer owes first.
import { type Bytes, join, list, zeros } from './bytes.js';
import {
  derive, encapsulate, hash, identityOf, pad, type Random, seedOf, sign, signingKey, step, wrap,
} from './crypto.js';
import {
  authorMessage, type Body, contentBytesMax, encodeBody, encodeHeader, hashOf, type Header, writeMessage,
} from './entry.js';
import { check } from './errors.js';
import {
  applyChange, type Change, encodeChange, type Group, memberOf, recipientsOf, type Settings, typeOf,
} from './members.js';
import { possessionMessage, sealData } from './reading.js';
import { type Cursor, cursorOf, epochEntriesMax, nextEpoch, type OpenState, type Start, type State } from './state.js';
import type { TwoClocks } from './time.js';

export const week = 7 * 86_400_000;

export interface Data {
  readonly type: number;
  readonly content: Bytes;
  readonly parts?: readonly Bytes[];
  readonly floor?: number;
}

export interface WrittenChange {
  readonly entry: Bytes;
  readonly group: Group;
  readonly transcript: Bytes;
  readonly writer: Bytes;
}

export async function writeData(state: OpenState, data: Data, time: number, random: Random): Promise<Bytes> {
  const { cursor } = state;
  const { type, content, parts = [], floor = cursor.floor } = data;
  check(content.length <= contentBytesMax, 'too-large', 'An entry holds at most 192 KiB.');
  const writeKey = signingKey(cursor.writer).publicKey;
  const header = { kind: 'data', position: cursor.next, floor, previous: cursor.previous, writeKey, parts } as const;
  return seal(state, cursor, header, { author: state.self, time, type, content }, cursor.writer, random);
}

export async function writeChange(state: State, change: Change, time: number, random: Random): Promise<WrittenChange> {
  const cursor = await cursorOf(state);
  const { next: position, previous, floor } = cursor;
  const group = applyChange(state.group, change, { position, author: state.self, time });
  const fresh = random(32);
  const seals: Bytes[] = [];
  for (const { keys, number } of recipientsOf(group)) {
    const { ciphertext, sharedSecret } = encapsulate(keys.kem, random);
    const key = await derive(sharedSecret, cursor.transcript, 'seal');
    seals.push(join(ciphertext, wrap(key, fresh, sealData(state.id, position, number), random)));
  }
  const freshHash = await hash('secret', fresh);
  const possession = change.type !== 'replace' ? zeros(0) : sign(
    (await identityOf(await seedOf(change.keys, state.seeds))).sign,
    possessionMessage(state.id, cursor, state.self, change, freshHash));
  const content = join(encodeChange(change), freshHash, possession, list(seals));
  const body = { author: state.self, time, type: typeOf(change), content };
  const { transcript, writer } = await nextEpoch(state.id, cursor, { position, previous }, body, fresh);
  const writeKey = signingKey(writer).publicKey;
  const header = { kind: 'epoch', position, floor, previous, writeKey, parts: [] } as const;
  const author = { ...state, group: state.group ?? group };
  const entry = await seal(author, cursor, header, body, state.group ? cursor.writer : writer, random);
  return { entry, group, transcript, writer };
}

/** Returns entry 0 of a new space, and the state with which its creator reads it. */
export async function writeCreation(
  settings: Settings, creator: string, time: number, random: Random,
): Promise<{ entry: Bytes; start: Start }> {
  const seed = random(32);
  const start = { id: random(16), self: 0, anchor: zeros(32), seeds: [seed], secrets: [random(32)] };
  const { keys } = await identityOf(seed);
  const { entry, transcript } = await writeChange(start, { type: 'create', settings, creator, keys }, time, random);
  return { entry, start: { ...start, anchor: transcript } };
}

/** Signs and encrypts an entry, whether or not the rules allow it. */
export async function seal(
  state: Start & { group: Group }, cursor: Cursor, header: Header, body: Body, writer: Bytes, random: Random,
): Promise<Bytes> {
  const { id } = state;
  const author = await identityOf(await currentSeed(state));
  const signed = join(encodeBody(body), sign(author.sign, authorMessage(id, cursor.transcript, header, body)));
  const box = wrap((await step(cursor.chain)).entryKey, pad(signed), join(id, encodeHeader(header)), random);
  return join(encodeHeader(header), box, sign(signingKey(writer), writeMessage(id, await hashOf({ header, box }))));
}

export const currentSeed = (state: Start & { group: Group }): Promise<Bytes> =>
  seedOf(memberOf(state.group, state.self).keys, state.seeds);

/** A change for which the writer has yet to make new keys, if it needs any. */
export type Intent = Exclude<Change, { type: 'replace' }> | { readonly type: 'replace'; readonly cancel: boolean };

/** Who else may know a member's seed. */
export type Exposure = 'former device' | 'former keys' | undefined;

/** The change that a writer must make before it writes anything else. */
export function dueChange({ group, self, cursor }: OpenState, exposure: Exposure, now: TwoClocks): Intent | undefined {
  const me = memberOf(group, self);
  const hasOldKeys = group.settings.forgetful && Math.abs(now.latest - me.keysTime) >= week;
  if (exposure || me.standing === 'invited' || hasOldKeys) {
    return { type: 'replace', cancel: exposure === 'former device' };
  }
  const due = group.members.find(member => member.standing === 'left')
    ?? group.members.find(one => me.admin && one.standing === 'invited' && now.earliest - one.keysTime >= week);
  if (due) return { type: 'remove', member: due.number };
  return cursor.next - cursor.start >= epochEntriesMax - 1 ? { type: 'renew' } : undefined;
}
