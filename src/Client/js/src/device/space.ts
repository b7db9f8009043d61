// What chats and graphs have in common.
import { toHex } from '../core/bytes.js';
import { fingerprint } from '../core/crypto.js';
import { check, ignore } from '../core/errors.js';
import type { Standing } from '../core/members.js';
import { formatName, trimName } from '../core/names.js';
import { formatLink, type Ticket } from '../core/welcome.js';
import type { Log } from './log.js';
import type { Replica } from './replica.js';

export interface MemberInfo {
  readonly name: string;
  readonly standing: Standing;
  readonly isAdmin: boolean;
  readonly isSelf: boolean;
  readonly fingerprint: string;
}

/** Members who have the same hash at the same position have seen the same log. */
export interface Roster {
  readonly members: readonly MemberInfo[];
  readonly position: number;
  readonly hash: string;
}

/** The client, as its spaces see it. */
export interface Owner {
  readonly page: string | undefined;
  /** Aborts when the client closes. */
  readonly closed: AbortSignal;
  forget(): Promise<void>;
}

export interface SpaceParts {
  readonly id: string;
  readonly name: string;
  readonly log: Log;
  readonly owner: Owner;
}

export async function rosterOf(log: Log): Promise<Roster> {
  const { group, self, cursor } = await log.locked(async replica => replica.state);
  const members = await Promise.all(group.members.map(async ({ name, standing, admin, number, keys }) =>
    ({ name, standing, isAdmin: admin, isSelf: number === self, fingerprint: await fingerprint(keys) })));
  return { members, position: cursor.next - 1, hash: toHex(cursor.previous) };
}

export async function invite(
  log: Log, purpose: Ticket['purpose'], typed: string, admin: boolean, page: string | undefined,
): Promise<string> {
  const ticket = { purpose, secret: log.context.environment.random(32) };
  const name = trimName(typed);
  await log.write(async (writer, replica) => {
    // Another spelling may mean another person, whose link must not be cancelled.
    if (name !== typed) await replica.sync();
    check(name === typed || !replica.state.group.members.some(member => member.name === name), 'refused',
      `A member is already called '${name}'. Choose another name, or remove that member.`);
    await writer.invite(ticket, name, admin);
  });
  return formatLink(ticket, log.context.relay.url, page);
}

/** The member with this fingerprint, else with this name, else with the name that an invitation would make of it. */
async function find({ state: { group: { members } }, head, context }: Replica, typed: string) {
  const prints = await Promise.all(members.map(member => fingerprint(member.keys)));
  const exact = members[prints.indexOf(typed)] ?? members.find(member => member.name === typed)
    ?? members.find(member => formatName(member.name) === typed);
  const similar = members.find(member => member.name === trimName(typed) && member.standing !== 'permanent');
  if (exact || !similar) return exact;
  // A former member may have had exactly this name.
  for await (const { authorName } of context.archive.history(head, 0)) if (authorName === typed) return undefined;
  return similar;
}

export function remove(log: Log, typed: string): Promise<void> {
  return log.write(async (writer, replica) => {
    await replica.sync();
    const member = await find(replica, typed);
    check(member, 'not-found', `No member is called '${typed}'. Give the exact name or the fingerprint.`);
    await writer.removeAll(({ number }) => number === member.number);
  });
}

export abstract class PrivateSpace {
  readonly id: string;
  readonly name: string;
  /** @internal */
  protected readonly log: Log;
  readonly #owner: Owner;

  /** @internal */
  constructor({ id, name, log, owner }: SpaceParts) {
    this.id = id;
    this.name = name;
    this.log = log;
    this.#owner = owner;
  }

  /** Reads what the relay has received since. */
  sync(): Promise<void> {
    return this.log.sync();
  }

  /**
   * Returns a link that works once, within seven days. Whoever opens it first becomes that member. An unused link for
   * the same name stops working.
   */
  invite(name: string, options: { admin?: boolean } = {}): Promise<string> {
    return invite(this.log, 'join', name, options.admin ?? false, this.#owner.page);
  }

  /** Removes a member, or withdraws an invitation. It takes a name or a fingerprint. */
  remove(name: string): Promise<void> {
    return remove(this.log, name);
  }

  /** The members, as far as this device has read. */
  who(): Promise<Roster> {
    return rosterOf(this.log);
  }

  /** Replaces this member's keys. */
  async heal(): Promise<void> {
    await this.log.write(writer => writer.change(() => ({ type: 'replace', cancel: false })));
  }

  /** Leaves, and erases the space from the user's devices. */
  async leave(): Promise<void> {
    await this.log.write(writer => writer.change(() => ({ type: 'leave' }))).catch(ignore('removed', 'deleted'));
    await this.#owner.forget();
  }

  /** Deletes the space from the relay, for all members. */
  async delete(): Promise<void> {
    await this.log.locked(async replica => {
      await replica.sync();
      const { group, self } = replica.state;
      check(group.members.some(one => one.number === self && one.admin), 'refused', 'Only an admin can delete it.');
      await replica.signed(by => this.log.context.relay.deleteSpace(by, replica.state.cursor.previous));
    }).catch(ignore('deleted'));
    await this.#owner.forget();
  }

  /** @internal */
  protected heads(signal: AbortSignal | undefined, load?: () => Promise<void>) {
    return this.log.heads(signal ? AbortSignal.any([signal, this.#owner.closed]) : this.#owner.closed, load);
  }
}
