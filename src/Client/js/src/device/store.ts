import type { Bytes } from '../core/bytes.js';

/** Where a device keeps its files. Each write is atomic, and durable when it returns. */
export interface Store {
  get(folder: string, name: string): Promise<Bytes | undefined>;
  put(folder: string, name: string, value: Bytes): Promise<void>;
  delete(folder: string, name: string): Promise<void>;
  names(folder: string): Promise<string[]>;
  /** Deletes a folder, or everything. */
  clear(folder?: string): Promise<void>;
  /** Excludes all others who use this store. It is not reentrant. The signal ends only the wait. */
  lock<T>(name: string, work: () => Promise<T>, signal?: AbortSignal): Promise<T>;
  /** Asks that nothing but the user deletes the files, and returns the answer. */
  persist(): Promise<boolean>;
  close(): Promise<void>;
}

/** A store has this file from the creation of its folder until it has keys. It cannot have lost any before. */
export const unusedMark = ['device', 'unused'] as const;

/** Locks within one process, granted in the order of their requests. */
export class Locks {
  readonly #tails = new Map<string, Promise<unknown>>();

  async run<T>(name: string, work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    const earlier = this.#tails.get(name) ?? Promise.resolve();
    const result = new Promise<void>((resolve, reject) => {
      const abort = () => reject(signal?.reason);
      signal?.addEventListener('abort', abort);
      void earlier.then(() => resolve(signal?.removeEventListener('abort', abort)));
    }).then(work);
    const tail = Promise.allSettled([earlier, result]).then(() => {
      if (this.#tails.get(name) === tail) this.#tails.delete(name);
    });
    this.#tails.set(name, tail);
    return result;
  }
}

export class MemoryStore implements Store {
  readonly #folders = new Map<string, Map<string, Bytes>>();
  readonly #locks = new Locks();

  async get(folder: string, name: string): Promise<Bytes | undefined> {
    return this.#folders.get(folder)?.get(name);
  }

  async put(folder: string, name: string, value: Bytes): Promise<void> {
    this.#folders.set(folder, (this.#folders.get(folder) ?? new Map<string, Bytes>()).set(name, value));
  }

  async delete(folder: string, name: string): Promise<void> {
    this.#folders.get(folder)?.delete(name);
  }

  async names(folder: string): Promise<string[]> {
    return [...this.#folders.get(folder)?.keys() ?? []];
  }

  async clear(folder?: string): Promise<void> {
    if (folder === undefined) this.#folders.clear();
    else this.#folders.delete(folder);
  }

  lock<T>(name: string, work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    return this.#locks.run(name, work, signal);
  }

  async persist(): Promise<boolean> {
    return true;
  }

  async close(): Promise<void> {}
}
