import type { Bytes } from '../core/bytes.js';
import { check } from '../core/errors.js';
import type { Store } from './store.js';

const range = (folder: string) => IDBKeyRange.bound([folder], [folder, []]);
const connectionErrors = new Set(['InvalidStateError', 'UnknownError', 'AbortError']);

const connect = (name: string) => new Promise<IDBDatabase>((resolve, reject) => {
  const opening = indexedDB.open(name, 1);
  opening.addEventListener('upgradeneeded', () => opening.result.createObjectStore('files'));
  opening.addEventListener('error', () => reject(opening.error));
  opening.addEventListener('success', () => {
    opening.result.addEventListener('versionchange', () => opening.result.close());
    resolve(opening.result);
  });
});

const transact = <T>(database: IDBDatabase, mode: IDBTransactionMode, work: (files: IDBObjectStore) => IDBRequest<T>) =>
  new Promise<T>((resolve, reject) => {
    const transaction = database.transaction('files', mode, { durability: 'strict' });
    const request = work(transaction.objectStore('files'));
    transaction.addEventListener('complete', () => resolve(request.result));
    transaction.addEventListener('abort', () => reject(transaction.error));
  });

/** An IndexedDB database, which all tabs of the origin share under Web Locks. */
export async function openBrowserStore(name: string): Promise<Store> {
  check(globalThis.isSecureContext, 'unsupported', 'Private spaces need a page that is served over HTTPS.');
  const prefix = `quil-private/${name}`;
  let database: Promise<IDBDatabase> | undefined = connect(prefix);
  await database;

  /** A browser may close the connection at any time, as Safari does in a background tab. All work can be repeated. */
  async function run<T>(mode: IDBTransactionMode, work: (files: IDBObjectStore) => IDBRequest<T>): Promise<T> {
    const used = database;
    check(used, 'locked', 'The client has been closed.');
    try {
      return await transact(await used, mode, work);
    } catch (error) {
      if (!(error instanceof DOMException) || !connectionErrors.has(error.name) || !database) throw error;
      if (database === used) database = used.then(old => old.close(), () => {}).then(() => connect(prefix));
      return transact(await database, mode, work);
    }
  }

  return {
    get: (folder, file) => run<Bytes | undefined>('readonly', files => files.get([folder, file])),
    // Without the copy, IndexedDB would store the whole buffer of which the value is a view.
    put: async (folder, file, value) => void await run('readwrite', files => files.put(value.slice(), [folder, file])),
    delete: (folder, file) => run('readwrite', files => files.delete([folder, file])),
    names: async folder =>
      (await run('readonly', files => files.getAllKeys(range(folder)))).map(key => (key as [string, string])[1]),
    clear: folder => run('readwrite', files => folder === undefined ? files.clear() : files.delete(range(folder))),
    lock: async (lock, work, signal) => await navigator.locks.request(`${prefix}/${lock}`, { signal }, work),
    persist: async () => await navigator.storage?.persist?.().catch(() => false) ?? false,
    async close() {
      const used = database;
      database = undefined;
      await used?.then(old => old.close(), () => {});
    },
  };
}
