// A user's spaces on one device.
import { equal, fromHex, toHex } from './core/bytes.js';
import { check, hasCode, SpaceError } from './core/errors.js';
import type { Settings } from './core/members.js';
import { trimName } from './core/names.js';
import { forgetRecord, spaceRecord } from './core/personal.js';
import type { State } from './core/state.js';
import { welcomeName } from './core/welcome.js';
import { folderOf } from './device/archive.js';
import { PrivateChat } from './device/chat.js';
import type { Log } from './device/log.js';
import { PersonalSpace } from './device/personal-space.js';
import { claimFor, loadProfile, type Profile, saveClaim, saveProfile, withProfileLock } from './device/profile.js';
import type { Grant } from './device/relay.js';
import { type Connection, createSpace, fetchWelcome, logAt, openLog, readAs, readLink } from './device/setup.js';
import { invite, type MemberInfo, remove, rosterOf, type SpaceParts } from './device/space.js';
import type { Oxigraph } from './graph/dataset.js';
import { PrivateGraph } from './graph/private-graph.js';

export interface ClientOptions {
  /** The name of a new or recovered device. */
  readonly device?: string;
  /** The page that links open. By default, they begin with the relay's URL. */
  readonly page?: string;
  /** The module `oxigraph`, which graphs need. In a browser, initialise it first. */
  readonly oxigraph?: Oxigraph;
  /** Needed to create spaces, unless the relay is open. */
  readonly grant?: Grant;
  /** Receives what the user should know, such as skipped entries. By default, it goes to the console. */
  readonly onNotice?: (text: string) => void;
}

export interface GraphOptions {
  /** The creator's name in the space. By default, it is `owner`. */
  readonly as?: string;
}

export interface ChatOptions extends GraphOptions {
  /** Messages that are older than this are hidden, and later deleted. */
  readonly keepSeconds?: number;
  /** The chat belongs to this device alone, and used keys are erased. */
  readonly forgetful?: boolean;
}

export interface SpaceInfo {
  readonly id: string;
  readonly name: string;
}

interface Listed extends SpaceInfo {
  readonly folder: string;
  /** Missing for a forgetful chat, which the personal space does not know. */
  readonly state?: State;
}

export class Client implements AsyncDisposable {
  /** Set only if this call has created the user. Show them now, since no device keeps them. */
  readonly recoveryWords: string | undefined;
  /**
   * Whether the keys stay until the user deletes them. A browser that refuses this may evict them when its disk is
   * short, or after a week without a visit. It may ask its user first.
   */
  readonly isPersistent: Promise<boolean>;
  readonly #connection: Connection;
  readonly #options: ClientOptions;
  readonly #personal: PersonalSpace;
  readonly #closing = new AbortController();
  readonly #opened = new Map<string, PrivateChat | PrivateGraph>();

  /** @internal */
  constructor(connection: Connection, profile: Profile, options: ClientOptions, recoveryWords?: string) {
    this.#connection = connection;
    this.#options = options;
    this.#personal = new PersonalSpace(logAt(connection, profile.personal));
    this.recoveryWords = recoveryWords;
    this.isPersistent = connection.environment.store.persist();
  }

  /** Learns what the user's other devices have done, and finishes the removal of a device. */
  async sync(): Promise<void> {
    for (const failure of await this.#sync()) this.#connection.environment.notice(failure.message);
  }

  /** The user's spaces, the oldest first, as far as this device has read. Forgetful chats come last. */
  async spaces(): Promise<SpaceInfo[]> {
    return (await this.#list()).map(({ id, name }) => ({ id, name }));
  }

  async createChat(name: string, options: ChatOptions = {}): Promise<PrivateChat> {
    const { forgetful = false, keepSeconds = 0 } = options;
    return this.chat(await this.#create({ use: 'chat', forgetful, keepSeconds, name }, options));
  }

  async createGraph(name: string, options: GraphOptions = {}): Promise<PrivateGraph> {
    this.#engine();
    return this.graph(await this.#create({ use: 'graph', forgetful: false, keepSeconds: 0, name }, options));
  }

  async chat(nameOrId: string): Promise<PrivateChat> {
    const space = await this.space(nameOrId);
    check(space instanceof PrivateChat, 'invalid', `'${space.name}' is a graph, not a chat.`);
    return space;
  }

  async graph(nameOrId: string): Promise<PrivateGraph> {
    const space = await this.space(nameOrId);
    check(space instanceof PrivateGraph, 'invalid', `'${space.name}' is a chat, not a graph.`);
    return space;
  }

  /** Opens the device's copy. It asks the relay only for what this device has never read. */
  async space(nameOrId: string): Promise<PrivateChat | PrivateGraph> {
    const listed = await this.#find(nameOrId);
    const space = this.#opened.get(listed.folder) ?? await this.#wrap(listed);
    this.#opened.set(listed.folder, space);
    if (space instanceof PrivateGraph) await space.load();
    return space;
  }

  /** Uses an invitation. After an interruption, or for a second time, call it with the same link. */
  async join(link: string): Promise<PrivateChat | PrivateGraph> {
    const ticket = readLink(this.#connection, link, 'join');
    const { environment } = this.#connection;
    const listed = await withProfileLock(environment.store, async () => {
      await this.#personal.sync();
      const name = await welcomeName(ticket);
      const { welcome, claim, folder } = await claimFor(environment, name);
      const spaces = await this.#list();
      const earlier = spaces.find(space => space.folder === folder);
      if (earlier) return earlier;

      // A claim uses the link up, so a member who only tries it must not make one.
      for (const space of spaces) {
        const head = await (await this.#log(space)).archive.head().catch(() => undefined);
        check(!head?.state.group?.members.some(member => equal(member.welcome, name)), 'exists',
          'This link invites somebody else to a space that the user already has. It still works for them.');
      }
      const state = await fetchWelcome(this.#connection, ticket);
      const id = toHex(state.id);
      check(!spaces.some(space => space.id === id) && !(await this.#profile()).personal.startsWith(id), 'exists',
        'The user already has this space. To join it anew, leave it, and then use this link again.');
      await saveClaim(environment.store, { welcome, claim, folder: folderOf(state) });
      await this.#erase(folderOf(state));
      await this.#record(state, await readAs(await openLog(this.#connection, state), 'chat', 'graph'));
      return this.#find(id);
    });
    await (await this.#log(listed)).write(writer => writer.prepare());
    return this.space(listed.id);
  }

  /** The user's devices, and the recovery words, whose standing is `permanent`. */
  async devices(): Promise<readonly MemberInfo[]> {
    return (await rosterOf(this.#personal.log)).members;
  }

  /** Returns a link for `PrivateClient.link`. It gives access to all of the user's spaces. */
  addDevice(name: string): Promise<string> {
    return invite(this.#personal.log, 'device', name, true, this.#options.page);
  }

  /** Locks a device out of all spaces but forgetful chats, from which an admin must remove its member. */
  async removeDevice(name: string): Promise<void> {
    // An earlier call may have removed the device, and then have failed.
    const missing = await remove(this.#personal.log, name).catch((error: unknown) => {
      if (!hasCode(error, 'not-found')) throw error;
      return error;
    });
    const [failure = missing] = await this.#sync();
    if (failure) throw failure;
  }

  /** Returns new recovery words. The earlier ones are locked out like a removed device. */
  async replaceWords(): Promise<string> {
    const words = await this.#personal.replaceWords().catch((cause: unknown) => {
      if (!hasCode(cause, 'unavailable', 'limited', 'full')) throw cause;
      const text = `${cause.message} You may now have no valid recovery words, so repeat this until it succeeds.`;
      throw new SpaceError(cause.code, text, { cause });
    });
    // The user must get the words, even if the keys have to be replaced later.
    await this.sync().catch((error: Error) => this.#connection.environment.notice(error.message));
    return words;
  }

  /** Ends all followers, and releases the keys. Await other calls first. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#connection.environment.store.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Returns a failure for each space whose exposed keys it could not replace. */
  async #sync(): Promise<SpaceError[]> {
    await this.#personal.sync();
    for (const folder of await this.#personal.takeForgotten()) {
      if (!(folder in (await this.#profile()).forgetful)) await this.#erase(folder);
    }
    const { lastLoss } = await this.#personal.log.archive.head();
    if (lastLoss <= (await this.#profile()).finishedRemoval) return [];

    const failures: SpaceError[] = [];
    let isFinished = true;
    for (const listed of (await this.#list()).filter(space => space.state)) {
      try {
        await (await this.#log(listed)).write(writer => writer.prepare());
      } catch (cause) {
        if (!(cause instanceof SpaceError)) throw cause;
        isFinished = false;
        // A relay can feign these, so the next sync tries again.
        if (cause.code === 'removed' || cause.code === 'deleted') continue;
        const text = `A removed device can still read '${listed.name}', until a later sync succeeds. ${cause.message}`;
        failures.push(new SpaceError(cause.code, text, { cause }));
      }
    }
    await this.#personal.restoreWords();
    if (isFinished) await this.#changeProfile(() => ({ finishedRemoval: lastLoss }));
    return failures;
  }

  /** Returns the space's id. */
  async #create(typed: Settings, { as = 'owner' }: GraphOptions): Promise<string> {
    const settings = { ...typed, name: trimName(typed.name) };
    const state = await createSpace(this.#connection, settings, as);
    await readAs(await openLog(this.#connection, state), settings.use);
    await withProfileLock(this.#connection.environment.store, () => this.#record(state, settings));
    return toHex(state.id);
  }

  /** The caller holds the profile's lock. */
  async #record(state: State, settings: Settings): Promise<void> {
    const name = trimName(settings.name) || 'space';
    if (!settings.forgetful) return this.#personal.append(since => spaceRecord(name, state, since));
    const profile = await this.#profile();
    const labels = { ...profile.forgetful, [folderOf(state)]: name };
    return saveProfile(this.#connection.environment.store, { ...profile, forgetful: labels });
  }

  async #list(): Promise<Listed[]> {
    const shared = (await this.#personal.spaces())
      .map(({ label, state }) => ({ id: toHex(state.id), name: label, folder: folderOf(state), state }));
    const forgetful = Object.entries((await this.#profile()).forgetful)
      .map(([folder, name]) => ({ id: folder.slice(0, 32), name, folder }));
    // Another device, which does not know a forgetful chat, may have accepted a false link with its id.
    return [...shared.filter(({ id }) => !forgetful.some(one => one.id === id)), ...forgetful];
  }

  /** An id comes first, since whoever invites the user chooses the name. */
  async #find(nameOrId: string, maySync = true): Promise<Listed> {
    const spaces = await this.#list();
    const byId = spaces.find(space => space.id === nameOrId);
    const exact = byId ? [byId] : spaces.filter(space => space.name === nameOrId);
    const [found, ...others] = exact[0] ? exact : spaces.filter(space => trimName(space.name) === trimName(nameOrId));
    if (!found && maySync) return this.#personal.sync().then(() => this.#find(nameOrId, false));
    check(found, 'not-found', `The user has no space '${nameOrId}'.`);
    check(others.length === 0, 'invalid', `Several spaces are called '${nameOrId}'. Use the id of one.`);
    return found;
  }

  async #log({ state, folder }: Listed): Promise<Log> {
    return state ? openLog(this.#connection, state, this.#personal) : logAt(this.#connection, folder);
  }

  async #wrap(listed: Listed): Promise<PrivateChat | PrivateGraph> {
    const log = await this.#log(listed);
    const { use } = (await log.archive.head()).state.group?.settings ?? await readAs(log, 'chat', 'graph');
    const owner = { page: this.#options.page, closed: this.#closing.signal, forget: () => this.#forget(listed) };
    const parts: SpaceParts = { id: listed.id, name: listed.name, log, owner };
    return use === 'graph' ? new PrivateGraph(parts, this.#engine()) : new PrivateChat(parts);
  }

  #engine(): Oxigraph {
    check(this.#options.oxigraph, 'unsupported', "Graphs need the package 'oxigraph' as the client's option oxigraph.");
    return this.#options.oxigraph;
  }

  /** Erases a space from the user's devices, once the user is no longer a member. */
  async #forget({ id, folder, state }: Listed): Promise<void> {
    const others = ({ forgetful }: Profile) => Object.entries(forgetful).filter(([other]) => other !== folder);
    if (state) await this.#personal.append(() => forgetRecord(fromHex(id)));
    else await this.#changeProfile(profile => ({ forgetful: Object.fromEntries(others(profile)) }));
    await this.#erase(folder);
  }

  #erase(folder: string): Promise<void> {
    const { store } = this.#connection.environment;
    this.#opened.delete(folder);
    return store.lock(folder, () => store.clear(folder));
  }

  async #profile(): Promise<Profile> {
    const profile = await loadProfile(this.#connection.environment.store);
    check(profile, 'not-found', "This device's keys have been erased.");
    return profile;
  }

  #changeProfile(change: (profile: Profile) => Partial<Profile>): Promise<void> {
    const { store } = this.#connection.environment;
    return withProfileLock(store, async () => {
      const profile = await this.#profile();
      await saveProfile(store, { ...profile, ...change(profile) });
    });
  }
}
