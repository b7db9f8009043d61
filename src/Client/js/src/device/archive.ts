// What a device stores of one space. Writing the head commits: items at or above its position do not count.
import {
  type Bytes, bytes, decode, equal, flag, join, list, type Reader, text, toHex, u32, u64, u8,
} from '../core/bytes.js';
import { check } from '../core/errors.js';
import { decodeState, encodeState, nextOf, type State } from '../core/state.js';
import { expiredEnd, type TwoClocks } from '../core/time.js';
import { week } from '../core/writing.js';
import type { Store } from './store.js';

const fileEntries = 32;
const statuses = ['member', 'removed', 'deleted'] as const;

export interface Head {
  readonly state: State;
  readonly status: (typeof statuses)[number];
  /** This device has no item below this position. */
  readonly first: number;
  /** The position of the latest entry by which a member has left or has been removed, or −1. */
  readonly lastLoss: number;
  /** That of the latest entry by which a member has replaced its keys, or −1. */
  readonly lastReplacement: number;
  /** Whether the device has found the servers restored, and has yet to upload what is not in the log. */
  readonly isRestored: boolean;
  /** The names of the welcomes to delete once their members are gone. */
  readonly obsolete: readonly Bytes[];
  /** A data entry that may have been sent, and whose outcome this device has yet to learn. */
  readonly pending?: Bytes | undefined;
}

/** An opened entry. That of an epoch entry has no content. */
export interface Item {
  readonly position: number;
  readonly floor: number;
  readonly isData: boolean;
  readonly author: number;
  readonly authorName: string;
  readonly time: number;
  readonly received: number;
  readonly type: number;
  readonly content: Bytes;
  readonly parts: readonly Bytes[];
  /** The bytes of the entry, without its parts. */
  readonly size: number;
}

/** An entry as the relay has it. */
export interface Kept {
  readonly position: number;
  readonly received: number;
  readonly entry: Bytes;
  /** If the entry has parts, the seed of the write key with which to upload them again. */
  readonly writer: Bytes;
}

interface Series<T> {
  readonly prefix: string;
  encode(value: T): Bytes;
  read(reader: Reader): T;
}

const items: Series<Item> = {
  prefix: 'items',
  encode: item => join(u64(item.position), u64(item.floor), flag(item.isData), u64(item.author), text(item.authorName),
    u64(item.time), u64(item.received), u8(item.type), bytes(item.content), list(item.parts), u32(item.size)),
  read: reader => ({
    position: reader.u64(), floor: reader.u64(), isData: reader.flag(), author: reader.u64(), authorName: reader.text(),
    time: reader.u64(), received: reader.u64(), type: reader.u8(), content: reader.bytes(),
    parts: reader.list(() => reader.fixed(32)), size: reader.u32(),
  }),
};

const kept: Series<Kept> = {
  prefix: 'kept',
  encode: one => join(u64(one.position), u64(one.received), bytes(one.entry), bytes(one.writer)),
  read: reader => ({ position: reader.u64(), received: reader.u64(), entry: reader.bytes(), writer: reader.bytes() }),
};

const isTrimmed = (head: Head, position: number): boolean => position < Math.max(head.first, floorOf(head));
const fileStart = (position: number): number => position - position % fileEntries;
export const floorOf = (head: Head): number => head.state.cursor?.floor ?? 0;

/** In milliseconds; 0 unless this is a chat with a keep. */
export const keepOf = (head: Head): number => (head.state.group?.settings.keepSeconds ?? 0) * 1000;

/** A member's number tells apart two memberships in the same space. */
export const folderOf = (state: State): string => `${toHex(state.id)}-${state.self}`;

export class Archive {
  readonly folder: string;
  readonly #store: Store;

  constructor(store: Store, folder: string) {
    this.#store = store;
    this.folder = folder;
  }

  /** Does nothing if the space is already there. It replaces what a false link with the same id has left. */
  async create(state: State): Promise<void> {
    if (await this.#store.get(this.folder, 'head') && equal((await this.head()).state.anchor, state.anchor)) return;
    await this.#store.clear(this.folder);
    await this.save({
      state, status: 'member', first: nextOf(state), lastLoss: -1, lastReplacement: -1, isRestored: false, obsolete: [],
    });
  }

  async head(): Promise<Head> {
    const file = await this.#store.get(this.folder, 'head');
    check(file, 'not-found', 'This device no longer has the space. If its data was deleted, '
      + 'use the recovery words or a link.');
    return decode(file, reader => {
      check(reader.u8() === 1, 'unsupported', 'A later version of this app has stored the space. Update the app.');
      return {
        state: decodeState(reader.bytes()), status: reader.oneOf(statuses, 0), first: reader.u64(),
        lastLoss: reader.u64() - 1, lastReplacement: reader.u64() - 1, isRestored: reader.flag(),
        obsolete: reader.list(() => reader.fixed(32)), pending: reader.flag() ? reader.bytes() : undefined,
      };
    });
  }

  save(head: Head): Promise<void> {
    return this.#store.put(this.folder, 'head', join(u8(1), bytes(encodeState(head.state)),
      u8(statuses.indexOf(head.status)), u64(head.first), u64(head.lastLoss + 1), u64(head.lastReplacement + 1),
      flag(head.isRestored), list(head.obsolete), flag(!!head.pending), ...head.pending ? [bytes(head.pending)] : []));
  }

  async commit(
    before: Head, head: Head, read: readonly Item[], received: readonly Kept[], now: TwoClocks,
  ): Promise<void> {
    const [from, floor] = [nextOf(before.state), floorOf(head)];
    await this.#append(items, from, read.filter(item => item.position >= floor));
    await this.#append(kept, from, received);
    await this.save(head);
    if (floor > floorOf(before) || fileStart(nextOf(head.state)) > from) await this.prune(head, now);
  }

  /** Like `items`, with those that a chat keeps below the floor, which rests on another device's clock. */
  async *history(head: Head, from: number): AsyncGenerator<Item> {
    const [start, end] = [Math.max(from, head.first), floorOf(head)];
    for (const file of start < end ? await this.#files(items.prefix) : []) {
      if (file.position + fileEntries <= start || file.position >= end) continue;
      yield* (await this.#load(items, file.position)).filter(({ position }) => position >= start && position < end);
    }
    yield* this.items(head, from);
  }

  /** The untrimmed items from a position on. */
  async *items(head: Head, from: number): AsyncGenerator<Item> {
    const [start, end] = [Math.max(from, head.first, floorOf(head)), nextOf(head.state)];
    if (start >= end) return;
    for (let file = fileStart(start); file < end; file += fileEntries) {
      const found = (await this.#load(items, file)).filter(({ position }) => position >= start && position < end);
      const [low, high] = [Math.max(start, file), Math.min(end, file + fileEntries)];
      // A reader without the lock may find that newer entries have trimmed some.
      check(found.length === high - low || isTrimmed(await this.head(), low), 'damaged',
        `This device has lost its copy of an entry from ${low} on. Erase its keys, and use the recovery words.`);
      yield* found;
    }
  }

  async kept(position: number): Promise<Kept | undefined> {
    return (await this.#load(kept, fileStart(position))).find(one => one.position === position);
  }

  part(position: number, hash: Bytes): Promise<Bytes | undefined> {
    return this.#store.get(this.folder, `part-${position}-${toHex(hash)}`);
  }

  putPart(position: number, hash: Bytes, part: Bytes): Promise<void> {
    return this.#store.put(this.folder, `part-${position}-${toHex(hash)}`, part);
  }

  /** Drops the items that are no longer needed, entries that are a week old, and the parts that neither needs. */
  async prune(head: Head, now: TwoClocks): Promise<void> {
    await this.#dropBelow(kept, await expiredEnd(this.#all(kept), now, week));
    await this.#dropBelow(items, keepOf(head) > 0 ? head.first : floorOf(head));
    const oldest = (await this.#all(kept).next()).value?.position ?? Infinity;
    for (const { name, position } of await this.#files('part')) {
      if (position < Math.min(floorOf(head), oldest)) await this.#store.delete(this.folder, name);
    }
  }

  async #load<T>(series: Series<T>, start: number): Promise<T[]> {
    const file = await this.#store.get(this.folder, `${series.prefix}-${start}`);
    return file ? decode(file, reader => reader.list(() => series.read(reader))) : [];
  }

  #write<T>(series: Series<T>, start: number, values: readonly T[]): Promise<void> {
    return this.#store.put(this.folder, `${series.prefix}-${start}`, list(values.map(series.encode)));
  }

  async #append<T extends { position: number }>(series: Series<T>, from: number, values: readonly T[]): Promise<void> {
    const files = new Map<number, T[]>();
    for (const value of values) {
      const start = fileStart(value.position);
      const file = files.get(start) ?? (await this.#load(series, start)).filter(one => one.position < from);
      files.set(start, [...file, value]);
    }
    for (const [start, file] of files) await this.#write(series, start, file);
  }

  /** In the order of their positions. */
  async #files(prefix: string): Promise<{ name: string; position: number }[]> {
    return (await this.#store.names(this.folder)).filter(name => name.startsWith(`${prefix}-`))
      .map(name => ({ name, position: Number(name.split('-')[1]) })).toSorted((a, b) => a.position - b.position);
  }

  async *#all<T>(series: Series<T>): AsyncGenerator<T> {
    for (const { position } of await this.#files(series.prefix)) yield* await this.#load(series, position);
  }

  async #dropBelow<T extends { position: number }>(series: Series<T>, end: number): Promise<void> {
    for (const { name, position } of (await this.#files(series.prefix)).filter(file => file.position < end)) {
      const all = position === fileStart(end) ? await this.#load(series, position) : [];
      const rest = all.filter(one => one.position >= end);
      if (rest.length === 0) await this.#store.delete(this.folder, name);
      else if (rest.length < all.length) await this.#write(series, position, rest);
    }
  }
}
