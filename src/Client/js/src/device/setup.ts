// The three ways in which a device gets its personal space, and the steps that they share with other spaces.
import { zeros } from '../core/bytes.js';
import { check, hasCode, SpaceError } from '../core/errors.js';
import { checkName, type Settings, type Use } from '../core/members.js';
import { trimName } from '../core/names.js';
import type { State } from '../core/state.js';
import { openWelcome, parseLink, type Ticket, welcomeName } from '../core/welcome.js';
import { writeCreation } from '../core/writing.js';
import { Archive, folderOf } from './archive.js';
import type { Environment } from './environment.js';
import { Log } from './log.js';
import { PersonalSpace, wordsName } from './personal-space.js';
import { claimFor, saveProfile } from './profile.js';
import type { Relay } from './relay.js';
import type { Keyring } from './replica.js';
import { MemoryStore } from './store.js';

export interface Connection {
  readonly environment: Environment;
  readonly relay: Relay;
}

export const logAt = ({ environment, relay }: Connection, folder: string, keyring?: Keyring): Log =>
  new Log({ environment, relay, keyring, archive: new Archive(environment.store, folder) });

/** Opens the device's copy of a space. If there is none, it begins with this state. */
export async function openLog(connection: Connection, state: State, keyring?: Keyring): Promise<Log> {
  const log = logAt(connection, folderOf(state), keyring);
  await connection.environment.store.lock(log.archive.folder, () => log.archive.create(state));
  return log;
}

/** A crash after this leaves an empty space on the relay, of which nobody knows. */
export async function createSpace(connection: Connection, settings: Settings, creator: string): Promise<State> {
  const { environment, relay } = connection;
  const { entry, start } = await writeCreation(settings, trimName(creator), relay.now.latest, environment.random);
  await relay.append(start.id, 0, entry);
  return start;
}

export function readLink({ relay }: Connection, link: string, purpose: 'join' | 'device'): Ticket {
  const ticket = parseLink(link);
  check(ticket.purpose === purpose, 'invalid', purpose === 'join'
    ? 'This link adds a device to a user. It does not invite to a space.'
    : 'This link invites to a space. It does not add a device.');
  check(URL.canParse(ticket.relay) && new URL(ticket.relay).pathname.replaceAll('/', '') === relay.bucket, 'invalid',
    `This link is for another relay than ${relay.url}, which this device uses.`);
  return ticket;
}

export async function fetchWelcome({ environment, relay }: Connection, ticket: Ticket): Promise<State> {
  const name = await welcomeName(ticket);
  const claim = ticket.purpose === 'words' ? zeros(16) : (await claimFor(environment, name)).bytes;
  try {
    return await openWelcome(ticket, await relay.claimWelcome(name, claim));
  } catch (cause) {
    if (!hasCode(cause, 'no-welcome', 'claimed')) throw cause;
    const reason = cause.code === 'claimed' ? 'Somebody else has used this link. Tell whoever has sent it.'
      : ticket.purpose === 'words' ? `These words have been replaced, or belong to another relay than ${relay.url}.`
      : 'This link has been used or withdrawn, has expired, or is for another network. Ask for another.';
    throw new SpaceError(cause.code, reason, { cause });
  }
}

/** Reads a space to its end, and checks that it is of the expected kind. */
export async function readAs(log: Log, ...uses: Use[]): Promise<Settings> {
  const { settings } = await log.locked(async replica => {
    await replica.sync();
    return replica.state.group;
  });
  check(uses.includes(settings.use), 'refused', `The link does not fit its space, whose use is '${settings.use}'.`);
  return settings;
}

function finish({ environment, relay }: Connection, { archive }: Log): Promise<void> {
  const profile = { bucket: relay.bucket, personal: archive.folder, finishedRemoval: -1, forgetful: {} };
  return saveProfile(environment.store, profile);
}

/** Returns the recovery words. */
export async function createUser(connection: Connection, device: string): Promise<string> {
  check(trimName(device) !== wordsName, 'invalid', `A device cannot be called '${wordsName}'.`);
  const settings = { use: 'personal', forgetful: false, keepSeconds: 0, name: 'personal' } as const;
  const log = await openLog(connection, await createSpace(connection, settings, device));
  const words = await new PersonalSpace(log).replaceWords();
  await finish(connection, log);
  return words;
}

export async function linkDevice(connection: Connection, link: string): Promise<void> {
  const log = await openLog(connection, await fetchWelcome(connection, readLink(connection, link, 'device')));
  await readAs(log, 'personal');
  await finish(connection, log);
}

export async function recoverDevice(connection: Connection, ticket: Ticket, typed: string): Promise<void> {
  const device = trimName(typed);
  checkName(device);
  // The seed of the words never reaches the device's store.
  const inMemory = { ...connection, environment: { ...connection.environment, store: new MemoryStore() } };
  const asWords = await openLog(inMemory, await fetchWelcome(inMemory, ticket));
  await readAs(asWords, 'personal');
  const state = await asWords.write((writer, replica) => {
    const taken = new Set(replica.state.group.members.map(member => member.name));
    let name = device;
    for (let number = 2; taken.has(name); number++) name = `${Array.from(device).slice(0, 24).join('')} ${number}`;
    return writer.add({ standing: 'active', admin: true, name, welcome: zeros(32) });
  });
  await finish(connection, await openLog(connection, state));
}
