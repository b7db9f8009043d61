// One space on this device: its lock, and the wait for new entries.
import { hasCode } from '../core/errors.js';
import { nextOf } from '../core/state.js';
import type { Archive, Head } from './archive.js';
import { backoff } from './environment.js';
import { checkMembership, type Context, Replica, UnknownOutcome } from './replica.js';
import { Writer } from './writer.js';

const waitSeconds = 20;

export class Log {
  readonly context: Context;

  constructor(context: Context) {
    this.context = context;
  }

  get archive(): Archive {
    return this.context.archive;
  }

  /** Whoever holds the lock of another space may take that of the personal space, but not the other way round. */
  locked<T>(work: (replica: Replica) => Promise<T>): Promise<T> {
    const { environment: { store }, archive } = this.context;
    return store.lock(archive.folder, async () => work(new Replica(this.context, await archive.head())));
  }

  sync(): Promise<void> {
    return this.locked(replica => replica.sync());
  }

  async write<T>(work: (writer: Writer, replica: Replica) => Promise<T>): Promise<T> {
    try {
      return await this.locked(replica => work(new Writer(replica), replica));
    } catch (error) {
      if (error instanceof UnknownOutcome) error.resend ??= entry => this.write((_, one) => one.deliver(entry, false));
      throw error;
    }
  }

  /** Yields the stored head and each later one, after `load`. It outlasts outages, and ends when the signal aborts. */
  async *heads(signal: AbortSignal, load?: () => Promise<void>): AsyncGenerator<Head> {
    const { environment } = this.context;
    let fault: unknown;
    for (let seen = -1, failures = 0; !signal.aborted;) {
      try {
        const head = await this.archive.head();
        if (nextOf(head.state) !== seen) {
          await load?.();
          seen = nextOf(head.state);
          yield head;
        } else if (!fault) {
          checkMembership(head);
          await this.#wait(seen, signal);
          failures = 0;
        } else {
          break;
        }
      } catch (error) {
        if (signal.aborted) return;
        if (fault) break;
        // The entries before a fault are still yielded.
        if (!hasCode(error, 'unavailable', 'limited')) fault = error;
        else if (failures++ === 0) environment.notice(`${error.message} This device keeps trying.`);
        if (!fault) await environment.pause(backoff(environment, failures, 500, 15_000), signal);
      }
    }
    if (fault) throw fault;
  }

  /** Only one tab waits at the relay, since a browser opens few connections to a host. */
  #wait(from: number, signal: AbortSignal): Promise<void> {
    const { environment, archive, relay } = this.context;
    return environment.store.lock(`${archive.folder}/wait/${from}`, async () => {
      const { state, status, pending } = await archive.head();
      if (nextOf(state) !== from || status !== 'member') return;
      if (pending) return this.sync();
      const began = environment.now();
      const page = await relay.read(state.id, from, waitSeconds, signal).catch((error: unknown) => {
        if (!hasCode(error, 'no-space', 'deleted')) throw error;
        return undefined;
      });
      await this.locked(async replica => {
        if (nextOf(replica.head.state) === from) await replica.sync(page);
      });
      const waited = Math.abs(environment.now() - began);
      if (page?.entries.length === 0) await environment.pause(Math.max(0, 1000 - waited), signal);
    }, signal);
  }
}
