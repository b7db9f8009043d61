import { createHash } from 'node:crypto';
import { mkdir, open, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { type Bytes, equal, zeros } from '../core/bytes.js';
import { check, SpaceError } from '../core/errors.js';
import { Locks, type Store, unusedMark } from './store.js';

const sqliteBusy = 5;

const checksum = (value: Bytes): Bytes => createHash('sha256').update(value).digest();
const codeOf = (error: unknown) => (error as NodeJS.ErrnoException).code;

function ifMissing(error: unknown): undefined {
  if (codeOf(error) !== 'ENOENT') throw error;
}

/** A folder that one client holds until it closes. Each file begins with the SHA-256 of the rest. */
export async function openFileStore(path: string): Promise<Store> {
  const root = resolve(path, 'quil-private');
  const data = join(root, 'data');
  const isNew = (await mkdir(root, { recursive: true, mode: 0o700 }) ?? root) !== root;
  const held = takeLock(join(root, 'lock'));
  const locks = new Locks();
  const pathOf = (...names: string[]) => {
    check(held.isOpen, 'locked', 'The client has been closed.');
    return join(data, ...names);
  };

  const store: Store = {
    async get(folder, name) {
      const file = await readFile(pathOf(folder, name)).catch(ifMissing);
      if (!file) return undefined;
      check(equal(file.subarray(0, 32), checksum(file.subarray(32))), 'damaged',
        `The file ${pathOf(folder, name)} is damaged. Recover into a new folder with the recovery words.`);
      return new Uint8Array(file.subarray(32));
    },
    async put(folder, name, value) {
      if (await mkdir(pathOf(folder), { recursive: true, mode: 0o700 })) await flush(data, root, path);
      const temporary = pathOf(folder, `.${name}`);
      await writeFile(temporary, [checksum(value), value], { mode: 0o600, flush: true });
      await rename(temporary, pathOf(folder, name));
      await flush(pathOf(folder));
    },
    delete: async (folder, name) => rm(pathOf(folder, name), { force: true }),
    names: async folder => (await readdir(pathOf(folder)).catch(ifMissing) ?? []).filter(name => !name.startsWith('.')),
    clear: async (folder = '') => rm(pathOf(folder), { recursive: true, force: true }),
    lock: (name, work, signal) => locks.run(name, work, signal),
    persist: async () => true,
    close: async () => held[Symbol.dispose](),
  };
  if (isNew) await store.put(...unusedMark, zeros(0));
  return store;
}

async function flush(...folders: string[]): Promise<void> {
  if (process.platform === 'win32') return;
  for (const folder of folders) {
    const handle = await open(folder);
    await handle.sync().finally(() => handle.close());
  }
}

/** Node.js has no call that locks a file, but its SQLite takes a lock which ends with the process. */
function takeLock(file: string): DatabaseSync {
  const lock = new DatabaseSync(file);
  try {
    lock.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
    return lock;
  } catch (cause) {
    lock.close();
    if ((cause as { errcode?: number }).errcode !== sqliteBusy) throw cause;
    throw new SpaceError('locked', `Another client uses the keys beside ${file}. Close it first.`, { cause });
  }
}
