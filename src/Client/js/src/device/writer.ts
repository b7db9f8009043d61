// Writes to a space: the changes that are due, then the caller's entry, again after each conflict.
import { type Bytes, equal } from '../core/bytes.js';
import { identityOf, type PublicKeys } from '../core/crypto.js';
import { check, hasCode, ignore } from '../core/errors.js';
import type { Change, Group, Member } from '../core/members.js';
import { partHash } from '../core/parts.js';
import { readEntry } from '../core/reading.js';
import { isSettled, type OpenState, seedsMax, type State } from '../core/state.js';
import { dateAfter } from '../core/time.js';
import { invitationEpochsMax, sealWelcome, stateOfNewcomer, type Ticket, welcomeName } from '../core/welcome.js';
import { currentSeed, type Data, dueChange, type Intent, writeChange, writeData } from '../core/writing.js';
import { backoff } from './environment.js';
import { asRepeatable, type Replica } from './replica.js';

/** A data entry, with its parts in place of their hashes. */
export interface Draft extends Data {
  /** Whether a full space should take it. */
  readonly isRepair?: boolean;
}

const hasWelcome = (group: Group, name: Bytes) => group.members.some(member => equal(member.welcome, name));

export class Writer {
  readonly #replica: Replica;
  readonly #uploaded = new WeakSet<Draft>();
  /** A seed that is recorded, and that no accepted entry has used. */
  #spareSeed: Bytes | undefined;
  #conflicts = 0;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** Reads to the end, and makes the changes that are due. */
  async prepare(): Promise<void> {
    await this.#replica.sync();
    await this.#upkeep();
  }

  /** Returns the entry's position, or undefined if `build` has nothing to write. */
  async append(build: (state: OpenState) => Promise<Draft | undefined>): Promise<number | undefined> {
    const { archive, environment, relay } = this.#replica.context;
    await this.#replica.sync();
    for (;;) {
      await this.#upkeep();
      const position = this.#replica.state.cursor.next;
      const draft = await build(this.#replica.state);
      if (!draft) return undefined;
      const wasUploaded = this.#uploaded.has(draft);
      const hashes = await this.#upload(draft);
      if (this.#replica.state.cursor.next !== position) continue;
      const data = { ...draft, parts: hashes };
      const { state } = this.#replica;
      const date = dateAfter(relay.now, Math.min(...state.group.members.map(member => member.keysTime)));
      const entry = await writeData(state, data, date, environment.random);
      try {
        if (!await this.#deliver(entry, draft.isRepair)) continue;
      } catch (error) {
        // The relay keeps unused parts only for a while.
        if (!hasCode(error, 'missing-part') || !wasUploaded) throw error;
        this.#uploaded.delete(draft);
        continue;
      }
      // The entry is written, so this must not fail. A reader fetches a part that is missing, and reports the fault.
      for (const part of draft.parts ?? []) await archive.putPart(position, await partHash(part), part).catch(() => {});
      return position;
    }
  }

  /** Returns the state just after the entry, or undefined if `build` has nothing to change. */
  async change(build: (state: OpenState) => Intent | undefined): Promise<State | undefined> {
    await this.#replica.sync();
    for (;;) {
      await this.#upkeep();
      const intent = build(this.#replica.state);
      const after = intent && await this.#tryChange(intent);
      if (after || !intent) return after;
    }
  }

  async removeAll(matches: (member: Member) => boolean): Promise<void> {
    const removal = ({ group }: OpenState): Intent | undefined => {
      const member = group.members.find(matches);
      return member && { type: 'remove', member: member.number };
    };
    while (await this.change(removal));
  }

  /** Adds a member, and returns the state with which that member begins. */
  async add(member: Omit<Extract<Change, { type: 'add' }>, 'type' | 'keys'>): Promise<State> {
    const seed = this.#replica.context.environment.random(32);
    const { keys } = await identityOf(seed);
    const after = await this.change(({ cursor, group }) => {
      check(group.settings.forgetful || cursor.epochs < invitationEpochsMax, 'refused',
        'The space has had too many changes of members to take another. Copy its contents to a new space.');
      return { type: 'add', keys, ...member };
    });
    check(after && isSettled(after), 'damaged', 'An addition has left the state unsettled.');
    return stateOfNewcomer(after, seed);
  }

  /** Adds the member that a ticket opens, in place of an unused invitation of that name, and uploads its welcome. */
  async invite(ticket: Ticket, name: string, admin: boolean): Promise<{ name: Bytes; box: Bytes }> {
    const { environment, relay } = this.#replica.context;
    const isPermanent = ticket.purpose === 'words';
    const welcome = await welcomeName(ticket);
    await this.removeAll(member => member.standing === 'invited' && member.name === name);
    const state = await this.add({ standing: isPermanent ? 'permanent' : 'invited', admin, name, welcome });
    const box = await sealWelcome(ticket, state, environment.random);
    await this.#replica.signed(by => relay.putWelcome(by, welcome, box, isPermanent));
    return { name: welcome, box };
  }

  async #upkeep(): Promise<void> {
    await this.#deleteWelcomes();
    while (!await this.#makeDueChange());
  }

  /** Returns true if none is due. */
  async #makeDueChange(): Promise<boolean> {
    const { state, context: { relay, keyring } } = this.#replica;
    const due = dueChange(state, await keyring?.exposureOf(await currentSeed(state)), relay.now);
    if (due) await this.#tryChange(due);
    return !due;
  }

  async #tryChange(intent: Intent): Promise<State | undefined> {
    const replica = this.#replica;
    const { environment, relay } = replica.context;
    const change = intent.type === 'replace' ? { ...intent, keys: await this.#newKeys() } : intent;
    const { state } = replica;
    const { entry, group, writer } = await writeChange(state, change, relay.now.latest, environment.random);
    // Reading the entry proves that the other members will accept it.
    const { state: after, ends } = await readEntry(state, entry, 0);
    const obsolete = state.group.members.map(member => member.welcome)
      .filter(name => name.some(Boolean) && !hasWelcome(group, name));
    if (obsolete.length > 0) await replica.save({ obsolete: [...replica.head.obsolete, ...obsolete] });
    if (!await this.#deliver(entry).catch(asRepeatable)) return undefined;

    if (change.type === 'replace') this.#spareSeed = undefined;
    if (!ends) await this.#deleteWelcomes();
    // A leaver cannot try again, but these welcomes expire.
    for (const name of ends ? obsolete : []) {
      await relay.deleteWelcome({ id: state.id, writer }, name).catch(ignore('stale-key', 'unavailable', 'limited'));
    }
    return after;
  }

  /** Records a seed before any entry uses it. */
  async #newKeys(): Promise<PublicKeys> {
    const { environment, keyring } = this.#replica.context;
    const { state } = this.#replica;
    const seed = this.#spareSeed ?? environment.random(32);
    if (!this.#spareSeed) await keyring?.record(state.id, seed);
    this.#spareSeed = seed;
    const seeds = [...state.seeds.filter(other => !equal(other, seed)), seed].slice(-seedsMax);
    await this.#replica.save({ state: { ...state, seeds } });
    return (await identityOf(seed)).keys;
  }

  /** If the relay does not answer, the next write tries again. */
  async #deleteWelcomes(): Promise<void> {
    const replica = this.#replica;
    const isGone = (name: Bytes) => !hasWelcome(replica.state.group, name);
    try {
      for (const name of replica.head.obsolete.filter(isGone)) {
        await replica.signed(by => replica.context.relay.deleteWelcome(by, name));
        await replica.save({ obsolete: replica.head.obsolete.filter(other => !equal(other, name)) });
      }
    } catch (error) {
      ignore('unavailable', 'limited')(error);
    }
  }

  async #upload(draft: Draft): Promise<Bytes[]> {
    const parts = draft.parts ?? [];
    for (const part of this.#uploaded.has(draft) ? [] : parts) {
      await this.#replica.signed(by => this.#replica.context.relay.putPart(by, part));
    }
    this.#uploaded.add(draft);
    return Promise.all(parts.map(partHash));
  }

  async #deliver(entry: Bytes, isRepair = false): Promise<boolean> {
    const { environment } = this.#replica.context;
    if (await this.#replica.deliver(entry, true, isRepair)) return true;
    if (this.#conflicts++ > 0) await environment.pause(backoff(environment, this.#conflicts, 5, 250));
    await this.#replica.sync();
    return false;
  }
}
