/** The node's server-sent events. A browser opens only six connections to a node, so one tab reads them for all. */
import { useEffect } from "preact/hooks";
import { linkTo } from "./api";

const types = ["overview", "frame", "earning", "mesh"] as const;
const name = "quil-events";
const [retryMilliseconds, silenceMilliseconds] = [2000, 20_000];

export type EventType = typeof types[number];

const [inTab, betweenTabs] = [new EventTarget(), new BroadcastChannel(name)];
const emit = ([type, detail]: [string, unknown]) => inTab.dispatchEvent(new CustomEvent(type, { detail }));
betweenTabs.addEventListener("message", message => emit(message.data));

/** This tab takes the stream over when those before it are closed. */
export function shareEvents(): void {
  void navigator.locks.request(name, async () => {
    for (;;) {
      await readUntilLost(new EventSource(await linkTo("events", new URLSearchParams({ types: types.join() }))));
      await new Promise(resolve => setTimeout(resolve, retryMilliseconds));
    }
  });
}

/** Lost events need no repair, since every view also polls. */
function readUntilLost(source: EventSource): Promise<void> {
  return new Promise<void>(resolve => {
    let silence = setTimeout(resolve, silenceMilliseconds);
    source.addEventListener("error", () => resolve());
    types.forEach(type => source.addEventListener(type, event => {
      clearTimeout(silence);
      silence = setTimeout(resolve, silenceMilliseconds);
      const message: [string, unknown] = [type, JSON.parse(event.data)];
      emit(message);
      // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a channel has no such parameter
      betweenTabs.postMessage(message);
    }));
  }).finally(() => source.close());
}

export function useEvent<T>(type: EventType | undefined, handle: (data: T) => void, inputs: unknown[] = []): void {
  useEffect(() => {
    const [listener, end] = [(event: Event) => handle((event as CustomEvent<T>).detail), new AbortController()];
    if (type)
      inTab.addEventListener(type, listener, { signal: end.signal });
    return () => end.abort();
  }, [type, ...inputs]);
}
