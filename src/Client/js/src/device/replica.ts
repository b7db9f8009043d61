// Keeps a device's copy of a log equal to the relay's. A replica exists only while its user holds the space's lock.
import { type Bytes, equal, zeros } from '../core/bytes.js';
import { decodeEntry, hashOf } from '../core/entry.js';
import { check, hasCode, ignore, SpaceError } from '../core/errors.js';
import { checkPart } from '../core/parts.js';
import { type Reading, readEntry } from '../core/reading.js';
import { isSettled, nextOf, type OpenState, seedsMax, type State } from '../core/state.js';
import { expiredEnd } from '../core/time.js';
import type { Exposure } from '../core/writing.js';
import { type Archive, floorOf, type Head, type Item, keepOf, type Kept } from './archive.js';
import type { Environment } from './environment.js';
import type { Authority, Page, Relay } from './relay.js';

/** The personal space, as the other spaces of a user see it. */
export interface Keyring {
  /** Reads the personal space to its end first. */
  seeds(id: Bytes): Promise<Bytes[]>;
  record(id: Bytes, seed: Bytes): Promise<void>;
  exposureOf(seed: Bytes): Promise<Exposure>;
}

export interface Context {
  readonly environment: Environment;
  readonly relay: Relay;
  readonly archive: Archive;
  /** Missing if the seeds stay on the device. */
  readonly keyring: Keyring | undefined;
}

/** What has been read but not stored. It waits until the state is settled. */
interface Batch {
  head: Head;
  items: Item[];
  kept: Kept[];
}

export function checkMembership({ status }: Head): void {
  check(status !== 'removed', 'removed', 'This member has been removed from the space, or has left it.');
  check(status !== 'deleted', 'deleted', 'The space has been deleted.');
}

export class Replica {
  /** As the relay reported it last. */
  usage = { bytesUsed: 0, bytesAllowed: Infinity };
  readonly context: Context;
  #head: Head;

  constructor(context: Context, head: Head) {
    this.context = context;
    this.#head = head;
  }

  get head(): Head {
    return this.#head;
  }

  get state(): OpenState {
    const { state } = this.#head;
    check(isSettled(state), 'withheld', 'This device has not read the space up to its own invitation.');
    return state;
  }

  get authority(): Authority {
    return { id: this.state.id, writer: this.state.cursor.writer };
  }

  async save(changes: Partial<Head>): Promise<void> {
    const head = { ...this.#head, ...changes };
    await this.context.archive.save(head);
    this.#head = head;
  }

  /** Reads to the end of the log. The caller may already have the page at the next position. */
  async sync(first?: Page): Promise<void> {
    await this.#readOn(first);
    if (this.#head.pending) await this.#resume(this.#head.pending);
    await this.expire();
    checkMembership(this.#head);
  }

  /** Erases a chat's expired messages. A member keeps those above the floor, in order to raise it later. */
  async expire(): Promise<void> {
    const [head, { archive, relay }] = [this.#head, this.context];
    if (keepOf(head) === 0) return;
    const end = await expiredEnd(archive.history(head, 0), relay.now, keepOf(head), floorOf(head));
    const first = head.status === 'member' ? Math.min(end, floorOf(head)) : end;
    if (first > head.first) await this.save({ first });
    await archive.prune(this.#head, relay.now);
  }

  /** Returns whether the log has the entry, or else another one at its position. */
  async deliver(entry: Bytes, isFirstAttempt = true, isRepair = !isFirstAttempt): Promise<boolean> {
    const { kind, position } = decodeEntry(entry).header;
    if (isFirstAttempt && kind === 'data') await this.save({ pending: entry });
    const failure = await this.context.relay.append(this.#head.state.id, position, entry, isRepair)
      .catch((error: unknown) => error);
    const isRefused = isFirstAttempt && !!failure && !hasCode(failure, 'unavailable');
    // Any other error than an unknown outcome would invite the caller to write again.
    const unknown = (cause: unknown): never => {
      throw new UnknownOutcome(entry, position, cause);
    };
    if (!failure) return this.#accept(entry, position).catch(unknown);
    if (isRefused) await this.#clearPending(entry).catch(unknown);
    if (isRefused && !hasCode(failure, 'conflict', 'stale-key')) throw failure;

    const fault = await this.#readOn().then(() => undefined, (error: unknown) => error);
    const outcome = await this.#holds(entry, position).catch(unknown);
    if (outcome !== undefined) return this.#clearPending(entry).then(() => outcome, unknown);
    if (!isRefused) unknown(fault ?? failure);
    if (fault) throw fault;
    checkMembership(this.#head);
    if (nextOf(this.#head.state) <= position) throw failure;
    return false;
  }

  /** Makes a request that the newest write key must sign. */
  async signed(request: (by: Authority) => Promise<void>): Promise<void> {
    for (;;) {
      const { cursor } = this.state;
      try {
        return await request(this.authority);
      } catch (error) {
        if (!hasCode(error, 'stale-key')) throw error;
        await this.sync();
        if (this.state.cursor.next === cursor.next) throw error;
      }
    }
  }

  async parts({ position, parts: hashes }: Item): Promise<Bytes[]> {
    const { archive, relay } = this.context;
    const parts: Bytes[] = [];
    for (const hash of hashes) {
      const stored = await archive.part(position, hash);
      const part = stored ?? await relay.getPart(this.state.id, hash);
      await checkPart(part, hash, position);
      if (!stored) await archive.putPart(position, hash, part);
      parts.push(part);
    }
    return parts;
  }

  /** Returns undefined if the device cannot tell. */
  async #holds(entry: Bytes, position: number): Promise<boolean | undefined> {
    if (nextOf(this.#head.state) <= position && this.#head.status !== 'removed') return undefined;
    const there = await this.context.archive.kept(position);
    if (there) return equal(there.entry, entry);
    const following = await this.context.archive.kept(position + 1);
    return following && equal(decodeEntry(following.entry).header.previous, await hashOf(decodeEntry(entry)));
  }

  /** The relay has confirmed the entry. Returns false if the device has read another one at its position. */
  async #accept(entry: Bytes, position: number): Promise<boolean> {
    if (nextOf(this.#head.state) !== position || this.#head.status !== 'member') {
      await this.#clearPending(entry);
      return await this.#holds(entry, position) ?? true;
    }
    await this.#absorb({ head: { ...this.#head, pending: undefined }, items: [], kept: [] }, [entry], 0);
    return true;
  }

  async #clearPending(entry: Bytes): Promise<void> {
    if (this.#head.pending && equal(this.#head.pending, entry)) await this.save({ pending: undefined });
  }

  /** Finishes an interrupted write if its position is still free, and otherwise tells the user what became of it. */
  async #resume(entry: Bytes): Promise<void> {
    const { environment, relay } = this.context;
    const { state, status } = this.#head;
    const { position } = decodeEntry(entry).header;
    if (nextOf(state) === position && status === 'member') {
      await relay.append(state.id, position, entry).catch(ignore('conflict', 'stale-key', 'missing-part', 'full'));
      await this.#readOn();
    }
    const outcome = await this.#holds(entry, position);
    if (!outcome) {
      const name = state.group?.settings.name;
      const verb = outcome === false ? 'has not' : 'may not have';
      environment.notice(`An interrupted write to '${name}' ${verb} arrived.`);
    }
    await this.#clearPending(entry);
  }

  async #readOn(first?: Page): Promise<void> {
    // A relay can feign a removal or deletion, so neither is final.
    const batch: Batch = { head: { ...this.#head, status: 'member' }, items: [], kept: [] };
    for (let given = first, healedFrom = -1; ; given = undefined) {
      const from = nextOf(batch.head.state);
      const page = given ?? await this.#page(from);
      if (!page) return this.save({ status: 'deleted' });
      if (page.end < from) {
        if (page.end <= healedFrom) throw forked(page.end);
        await this.#heal(page);
        batch.head = { ...batch.head, isRestored: true };
        healedFrom = page.end;
        continue;
      }
      this.usage = { bytesUsed: page.bytesUsed, bytesAllowed: page.bytesAllowed };
      await this.#absorb(batch, page.entries, page.floor);
      const { state, status } = batch.head;
      const next = nextOf(state);
      if (status !== 'member') return;
      if (next === page.end && state.cursor && !equal(page.hash, state.cursor.previous)) throw forked(next - 1);
      if (next >= page.end && isSettled(state)) return this.#head.status === status ? undefined : this.save({ status });
      if (next >= page.end || next === from) {
        throw new SpaceError('withheld', `The relay withholds entries near position ${next}.`, { position: next });
      }
    }
  }

  /** Returns undefined for a deleted space. Servers that were restored may not know the space at all. */
  async #page(from: number): Promise<Page | undefined> {
    try {
      return await this.context.relay.read(this.#head.state.id, from);
    } catch (error) {
      if (hasCode(error, 'deleted')) return undefined;
      if (!hasCode(error, 'no-space') || from === 0) throw error;
      return { end: 0, floor: 0, hash: zeros(32), bytesUsed: 0, bytesAllowed: 0, entries: [] };
    }
  }

  /** Stores the entries up to the first fault, if they leave the state settled. */
  async #absorb(batch: Batch, entries: readonly Bytes[], claimedFloor: number): Promise<void> {
    const { archive, relay: { now } } = this.context;
    const received = now.latest;
    try {
      for (const entry of entries) {
        const before = batch.head;
        const { state, header, body, authorName, ends, ...reading } = await this.#read(before, entry, claimedFloor);
        const { position, floor, parts } = header;
        batch.kept.push({ position, received, entry, writer: (parts.length > 0 && state.cursor?.writer) || zeros(0) });
        if (ends) {
          batch.head = { ...(isSettled(state) ? before : this.#head), status: 'removed' };
          if (!isSettled(state)) batch.items = [];
          break;
        }
        const isData = header.kind === 'data';
        const content = isData ? body.content : zeros(0);
        const size = entry.length;
        batch.items.push({ ...body, position, floor, isData, authorName, received, content, parts, size });
        batch.head = {
          ...before, state, ...reading.losesMember && { lastLoss: position },
          ...reading.replacesKeys && { lastReplacement: position },
        };
      }
    } finally {
      if (batch.kept.length > 0 && (isSettled(batch.head.state) || batch.head.status !== 'member')) {
        await archive.commit(this.#head, batch.head, batch.items.splice(0), batch.kept.splice(0), now);
        this.#head = batch.head;
      }
    }
  }

  /** Another device of the user may have replaced the keys, with a seed that the personal space has. */
  async #read({ state }: Head, entry: Bytes, claimedFloor: number): Promise<Reading> {
    const { keyring } = this.context;
    const withSeeds = (seeds: Bytes[]): State => ({ ...state, seeds: seeds.slice(-seedsMax) });
    try {
      return await readEntry(state, entry, claimedFloor);
    } catch (error) {
      if (!hasCode(error, 'missing-seed') || !keyring) throw error;
      return readEntry(withSeeds(await keyring.seeds(state.id)), entry, claimedFloor);
    }
  }

  /** Uploads the entries that servers have lost in a restore. It stops at a conflict, which the next page explains. */
  async #heal({ end, hash }: Page): Promise<void> {
    const { archive, environment, relay } = this.context;
    const { id } = this.#head.state;
    await this.save({ isRestored: true });
    for (let position = end; position < nextOf(this.#head.state); position++) {
      const kept = await archive.kept(position);
      const lost = new SpaceError('withheld', `The servers have lost entry ${position}, and this device cannot upload `
        + 'it. Let another device visit the space, or copy its contents to a new one.', { position });
      if (!kept) throw lost;
      const { header } = decodeEntry(kept.entry);
      if (position === end && !equal(header.previous, hash)) throw forked(end - 1);
      try {
        for (const name of header.parts) {
          const part = await archive.part(position, name);
          if (!part) throw lost;
          await relay.putPart({ id, writer: kept.writer }, part);
        }
        await relay.append(id, position, kept.entry, true);
      } catch (error) {
        if (hasCode(error, 'conflict', 'stale-key')) return;
        throw error;
      }
    }
    environment.notice(`The servers had lost the entries from ${end} on, so this device has uploaded them again.`);
  }
}

const forked = (position: number) => new SpaceError('forked',
  `The log has forked: the relay's entry ${position} is not this device's. Copy the contents to a new space.`,
  { position });

/** For `catch`, after an entry that is only one step of a call. To settle that entry would not complete the call. */
export function asRepeatable(cause: unknown): never {
  throw hasCode(cause, 'unknown-outcome')
    ? new SpaceError('unavailable', 'The relay does not answer. Try again later.', { cause })
    : cause;
}

/** A write whose entry the relay may have stored. */
export class UnknownOutcome extends SpaceError {
  /** @internal */
  resend: ((entry: Bytes) => Promise<boolean>) | undefined;
  readonly #entry: Bytes;

  constructor(entry: Bytes, position: number, cause: unknown) {
    super('unknown-outcome', `The relay may or may not have stored entry ${position}.`, { cause, position });
    this.#entry = entry;
  }

  /**
   * Sends the same entry again, so that it counts at most once. True means that it is written. False means that it
   * never will be, so it is safe to repeat the write. While that is still unknown, this throws.
   */
  settle(): Promise<boolean> {
    return this.resend?.(this.#entry) ?? Promise.reject(this);
  }
}
