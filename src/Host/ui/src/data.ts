/** The one way in which a view gets data: it is polled while the tab is visible, and knows its age. */
import { createContext } from "preact";
import { useLayoutEffect, useMemo } from "preact/hooks";
import { describe, get, Status } from "./api";
import { EventType, useEvent } from "./live";
import { Store } from "./store";

export interface Data<T> {
  value?: T;
  /** When the value came, in milliseconds since 1970. */
  at?: number;
  /** Why the last attempt failed. */
  error?: string;
  /** An update has failed or is overdue, so the value says nothing about the present. */
  isStale?: boolean;
}

export interface Options {
  /** The pause between polls in milliseconds. With Infinity, only a failure is repeated. */
  every?: number;
  /** An event after which it is fetched at once. */
  on?: EventType;
  /** An event that has the new value. */
  from?: EventType;
  /** It is fetched again when this changes, and keeps its value meanwhile. */
  revision?: unknown;
  /** It does not count for the state of the page. */
  isApart?: boolean;
}

const [pollMilliseconds, overdueMilliseconds] = [4000, 8000];

/** Whether the views below it have only old data. */
export const Stale = createContext(false);

/** The status of the node, which the header and several pages show. */
export const NodeStatus = createContext<Data<Status>>({});

/** The data of the page that is shown. */
export const pageData = new Store<Data<unknown>[]>([]);

const sources = new Set<Source<unknown>>();

class Source<T> {
  readonly data = new Store<Data<T>>({});
  load!: () => Promise<T>;
  private timers: number[] = [];
  /** Identifies the newest fetch while it runs, so that an older one cannot set the value. */
  private running?: symbol;

  constructor(readonly options: Options) {}

  refresh(): void {
    if (this.running === undefined && !document.hidden)
      void this.fetch();
  }

  async fetch(): Promise<void> {
    const request = this.running = Symbol();
    const [outcome] = await Promise.allSettled([this.load()]);
    if (request !== this.running)
      return;
    if (outcome.status === "fulfilled") {
      this.take(outcome.value);
      return;
    }
    this.stop();
    this.timers = [setTimeout(() => this.refresh(), Math.min(this.options.every ?? Infinity, pollMilliseconds))];
    this.publish({ ...this.data.value, error: describe(outcome.reason), isStale: true });
  }

  take(value: T): void {
    const every = this.options.every ?? pollMilliseconds;
    this.stop();
    this.timers = every === Infinity ? [] : [
      setTimeout(() => this.refresh(), every),
      setTimeout(() => this.publish({ ...this.data.value, isStale: true }), every + overdueMilliseconds),
    ];
    this.publish({ value, at: Date.now() });
  }

  stop(): void {
    this.timers.forEach(clearTimeout);
    this.running = undefined;
  }

  private publish(data: Data<T>): void {
    this.data.set(data);
    if (!this.options.isApart)
      publishPage();
  }
}

function publishPage(): void {
  pageData.set([...sources].filter(one => !one.options.isApart).map(one => one.data.value));
}

/** Fetches all that is shown and can change, as after an action. */
export function reloadAll(): void {
  [...sources].filter(one => one.options.every !== Infinity || one.data.value.error).forEach(one => void one.fetch());
}

document.addEventListener("visibilitychange", () => document.hidden || reloadAll());

/** @param key Names what is loaded. Another key begins without a value, and false loads nothing. */
export function useData<T>(key: string | false, load: () => Promise<T>, options: Options = {}): Data<T> {
  const source = useMemo(() => new Source<T>(options), [key]);
  source.load = load;
  const data = source.data.use();
  useLayoutEffect(() => {
    if (key === false)
      return undefined;
    sources.add(source as Source<unknown>);
    publishPage();
    void source.fetch();
    return () => {
      source.stop();
      sources.delete(source as Source<unknown>);
      publishPage();
    };
  }, [source, options.revision]);
  useEvent(key === false ? undefined : options.on, () => source.refresh(), [source]);
  useEvent<T>(key === false ? undefined : options.from, value => source.take(value), [source]);
  return data;
}

export const useGet = <T>(path: string | false, options?: Options) => useData(path, () => get<T>(path || ""), options);
