import type { Data } from './bytes';
import { describeFailure, withLocation } from './errors';
import { host } from './host';
import { log } from './log';
import { type Message, type Output, parseMessage, toHostBody, toJson } from './message';
import { type Task, TaskQueue } from './tasks';

interface HostError {
  code: string;
  message: string;
  retryable?: boolean;
  name?: string;
}

/** The event loop of one call. Timers that are left when it finishes never run. */
class Call {
  /** Whether the memory that this call leaves becomes the image of all instances. */
  readonly isSetup: boolean;
  readonly #kind: string;
  #tasks?: TaskQueue;
  #rejections?: Map<unknown, unknown>;
  #output?: Output;
  #idle?: { waitsFor: (timer: Task) => boolean; resolve: () => void };
  #hasFailed = false;
  #isSent = false;
  #hostCalls = 0;
  #extensions = 0;

  constructor(kind: string) {
    this.#kind = kind;
    this.isSetup = kind === 'load' || kind === 'warm-up' || kind === 'strip';
  }

  get tasks(): TaskQueue {
    return this.#tasks ??= new TaskQueue();
  }

  succeed(output: Output): void {
    this.#output ??= output;
  }

  fail(thrown: unknown): void {
    if (this.#isSent || this.#hasFailed) return log('Uncaught', thrown);
    const failure = describeFailure(thrown);
    this.#output = { head: { error: this.isSetup ? withLocation(failure) : failure } };
    this.#hasFailed = true;
  }

  /** Keeps the call running. A rejection fails it, except that it does not replace an HTTP response. */
  waitUntil(promise: unknown): void {
    this.#extensions++;
    Promise.resolve(promise)
      .catch(error => this.#kind === 'http' ? log('Uncaught (in waitUntil)', error) : this.fail(error))
      .finally(() => this.#extensions--);
  }

  /** Host calls block, so they are deferred: one that is passed to waitUntil must not delay the response. */
  defer(hostCall: () => void): void {
    this.#hostCalls++;
    this.tasks.add({ dueAt: Date.now(), run: () => { this.#hostCalls--; hostCall(); } });
  }

  /** Resolves once no host call and none of these timers is left. It replaces an earlier wait. */
  whenIdle(waitsFor: (timer: Task) => boolean): Promise<void> {
    return new Promise(resolve => { this.#idle = { waitsFor, resolve }; });
  }

  /** Waits for the host calls that a handler did not await, and throws the first rejection that nothing handled. */
  async confirm(): Promise<void> {
    await this.whenIdle(() => false);
    const reasons = [...new Set(this.#rejections?.values())];
    this.#rejections = undefined;
    for (const reason of reasons.slice(1)) log('Uncaught (in promise)', reason);
    if (reasons.length > 0) throw reasons[0];
  }

  trackRejection(promise: unknown, reason: unknown, isHandled: boolean): void {
    if (isHandled) this.#rejections?.delete(promise);
    else (this.#rejections ??= new Map()).set(promise, reason);
  }

  /** Takes one step while no promise job is pending. Returns false if the call can never finish. */
  step(): boolean {
    if (this.#output && this.#extensions + this.#hostCalls === 0) return this.#finish();
    if (this.#output && this.#extensions > 0) this.#sendEarly(this.#output);
    if (this.#idle && this.#wakeIfIdle()) return true;
    const task = this.#tasks?.take();
    if (!task) return this.#stall();
    try {
      const ms = task.dueAt - Date.now();
      if (ms > 0 && !this.isSetup && task.id) askNow({ op: 'sleep', ms });
      task.run();
    } catch (error) {
      this.fail(error);
    }
    return true;
  }

  #wakeIfIdle(): boolean {
    const { waitsFor, resolve } = this.#idle!;
    if (this.#hostCalls > 0 || this.#tasks?.some(timer => !timer.isUnreferenced && waitsFor(timer))) return false;
    this.#idle = undefined;
    resolve();
    return true;
  }

  #sendEarly(output: Output): void {
    if (this.#kind !== 'http' || this.#isSent || this.#hasFailed) return;
    this.#isSent = true;
    host.early(JSON.stringify(output.head), toHostBody(output.body));
  }

  #stall(): boolean {
    this.#reportRejections();
    if (this.#isSent) log('A promise passed to waitUntil can never settle.');
    return (this.#isSent || this.#hasFailed) && this.#finish();
  }

  #finish(): true {
    if (this.#rejections) this.#reportRejections();
    const { head, body } = this.#output!;
    this.#output = this.#tasks = undefined;
    if (this.#isSent) host.done();
    else host.reply(JSON.stringify(head), toHostBody(body));
    return true;
  }

  #reportRejections(): void {
    for (const reason of new Set(this.#rejections?.values())) {
      // A transaction must not commit without a write that failed, even if the method did not await it.
      if (this.#kind === 'actor') this.fail(reason);
      else log('Uncaught (in promise)', reason);
    }
    this.#rejections = undefined;
  }
}

export let currentCall = new Call('load');

export function beginCall(kind: string): Call {
  return currentCall = new Call(kind);
}

export function requireHandler(feature: string): void {
  if (currentCall.isSetup) {
    throw new Error(`${feature} is not available in top-level code or during the warm-up. Move it into a handler.`);
  }
}

function exchange<Head>(head: string, body: Data | undefined, error: Error): Message<Head> {
  const response = parseMessage<Head & { error?: HostError }>(host.ask(head, toHostBody(body)));
  if (response.head.error) throw Object.assign(error, { retryable: false }, response.head.error);
  return response;
}

type HostCallHead = { op: string } & Record<string, unknown>;

/** Makes a host call at once, for APIs that cannot return a promise. */
export function askNow<Head>(head: HostCallHead): Message<Head> {
  requireHandler(head.op);
  return exchange(JSON.stringify(head), undefined, new Error());
}

/** Makes a host call. When its turn comes, `atTurn` can add fields to its head, or throw to cancel it. */
export function ask<Head>(head: HostCallHead, body?: Data, atTurn?: () => object): Promise<Message<Head>> {
  requireHandler(head.op);
  // Created here, so that its stack shows the caller.
  const error = head.op === 'fetch' ? new TypeError() : new Error();
  const json = toJson(head, `An argument of ${head.op}`, true);
  return new Promise((resolve, reject) => currentCall.defer(() => {
    try {
      resolve(exchange(atTurn ? JSON.stringify({ ...head, ...atTurn() }) : json, body, error));
    } catch (failure) {
      reject(failure);
    }
  }));
}
