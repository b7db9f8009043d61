import { Client, type ClientOptions } from './client.js';
import { ready } from './core/crypto.js';
import { check, SpaceError } from './core/errors.js';
import { parseWords } from './core/welcome.js';
import { type Environment, realEnvironment } from './device/environment.js';
import { loadProfile, withProfileLock } from './device/profile.js';
import { Relay } from './device/relay.js';
import { type Connection, createUser, linkDevice, recoverDevice } from './device/setup.js';
import { type Store, unusedMark } from './device/store.js';

/** `keys` names a folder in Node.js, and a database in a browser. `relay` is `https://HOST/BUCKET`. */
export interface ClientOpener {
  /** Creates a user on a device that has no keys. */
  create(keys: string, relay: string | URL, options?: ClientOptions): Promise<Client>;
  /**
   * Opens this device. If its keys are gone, this fails with `not-found`. Only in Node.js, a folder that does not exist
   * yet is set up for a new user.
   */
  open(keys: string, relay: string | URL, options?: ClientOptions): Promise<Client>;
  /**
   * Makes this a further device of a user, with a link from `addDevice`. Call it only if the user has asked for
   * that, since the link's author gets all spaces that this device later creates or joins.
   */
  link(keys: string, relay: string | URL, link: string, options?: ClientOptions): Promise<Client>;
  /** Makes this a further device of a user, with the recovery words. */
  recover(keys: string, relay: string | URL, words: string, options?: ClientOptions): Promise<Client>;
  /** Whether this device has keys. */
  exists(keys: string): Promise<boolean>;
  /** Deletes this device's keys and copies. The device stays listed until another one removes it. */
  erase(keys: string): Promise<void>;
}

type Setup = (connection: Connection) => Promise<string | void>;

export function opener(
  openStore: (keys: string) => Promise<Store>,
  environmentOf: (store: Store, notice?: (text: string) => void) => Environment = realEnvironment,
): ClientOpener {
  async function start(keys: string, url: string | URL, options: ClientOptions, setup: Setup, isNew: boolean) {
    await ready;
    const store = await openStore(keys);
    try {
      const environment = environmentOf(store, options.onNotice);
      const connection = { environment, relay: new Relay(url, environment, options.grant) };
      const { words, isSetUp } = await withProfileLock(store, async () => {
        if (await loadProfile(store)) {
          check(!isNew, 'exists', 'This device already has keys. Erase them first, or use other ones.');
          return {};
        }
        check(isNew || await store.get(...unusedMark), 'not-found', `This device has no keys in '${keys}'. If it had `
          + 'some, they were deleted: use the recovery words or a link. For a new user, call PrivateClient.create.');
        const made = await setup(connection);
        await store.delete(...unusedMark);
        return { words: made || undefined, isSetUp: true };
      });
      const profile = await loadProfile(store);
      check(profile?.bucket === connection.relay.bucket, 'invalid',
        `These keys belong to the relay's bucket '${profile?.bucket}', not to '${connection.relay.bucket}'.`);
      const client = new Client(connection, profile, options, words);
      void client.isPersistent.then(isPersistent => isSetUp && !isPersistent && environment.notice(
        'This browser may delete the keys of a site that it seldom visits. Keep the recovery words.'));
      if (words) return client;
      await client.sync().catch((error: unknown) => {
        // Whatever the relay does, the user can still read and copy the spaces.
        if (!(error instanceof SpaceError) || error.code === 'removed') throw error;
        environment.notice(`${error.message} This device shows what it had.`);
      });
      return client;
    } catch (error) {
      await store.close();
      throw error;
    }
  }

  async function withStore<T>(keys: string, work: (store: Store) => Promise<T>): Promise<T> {
    const store = await openStore(keys);
    return withProfileLock(store, () => work(store)).finally(() => store.close());
  }

  return {
    create: (keys, relay, options = {}) =>
      start(keys, relay, options, connection => createUser(connection, options.device ?? 'device'), true),
    open: (keys, relay, options = {}) =>
      start(keys, relay, options, connection => createUser(connection, options.device ?? 'device'), false),
    link: (keys, relay, link, options = {}) =>
      start(keys, relay, options, connection => linkDevice(connection, link), true),
    recover: (keys, relay, words, options = {}) =>
      start(keys, relay, options, one => recoverDevice(one, parseWords(words), options.device ?? 'device'), true),
    exists: keys => withStore(keys, async store => await loadProfile(store) !== undefined),
    erase: keys => withStore(keys, store => store.clear()),
  };
}
