import { Event, EventTarget, getEventAttributeValue, setErrorHandler, setEventAttributeValue } from 'event-target-shim';
import { DEADLINE, deadlineOf, timeoutError } from '../core/deadline';

export { Event, EventTarget };

setErrorHandler(error => reportError(error));

export class CustomEvent extends Event {
  readonly detail: unknown;

  constructor(type: string, init?: CustomEventInit) {
    super(type, init);
    this.detail = init?.detail ?? null;
  }
}

let abort: (signal: AbortSignal, reason: unknown) => void;

export class AbortSignal extends EventTarget {
  #reason: unknown;
  [DEADLINE] = Infinity;

  static {
    abort = (signal, reason = new DOMException('The operation was aborted.', 'AbortError')) => {
      if (signal.aborted) return;
      signal.#reason = reason;
      signal.dispatchEvent(new Event('abort'));
    };
  }

  static abort(reason?: unknown): AbortSignal {
    const signal = new AbortSignal();
    abort(signal, reason);
    return signal;
  }

  static timeout(ms: number): AbortSignal {
    const signal = new AbortSignal();
    signal[DEADLINE] = Date.now() + ms;
    // The mark keeps a finished handler from waiting for this timer.
    setTimeout(Object.assign(() => abort(signal, timeoutError()), { [DEADLINE]: true }), ms);
    return signal;
  }

  static any(sources: Iterable<AbortSignal>): AbortSignal {
    const signal = new AbortSignal();
    for (const source of sources) {
      signal[DEADLINE] = Math.min(signal[DEADLINE], deadlineOf(source));
      if (source.aborted) abort(signal, source.reason);
      else source.addEventListener('abort', () => abort(signal, source.reason));
    }
    return signal;
  }

  get aborted() { return this.#reason !== undefined; }
  get reason() { return this.#reason; }
  get onabort() { return getEventAttributeValue(this, 'abort'); }
  set onabort(listener) { setEventAttributeValue(this, 'abort', listener); }
  get [Symbol.toStringTag]() { return 'AbortSignal'; }

  throwIfAborted(): void {
    if (this.aborted) throw this.#reason;
  }
}

export class AbortController {
  readonly signal = new AbortSignal();

  abort(reason?: unknown): void {
    abort(this.signal, reason);
  }
}
