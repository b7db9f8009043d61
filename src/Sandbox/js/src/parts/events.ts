import { Event, EventTarget, getEventAttributeValue, setErrorHandler, setEventAttributeValue } from 'event-target-shim';
import { DEADLINE, deadlineOf, timeoutError } from '../core/deadline';
import { define } from '../core/define';
import { toUnsigned } from '../core/idl';
import { isFirstRuntime } from '../core/runtime';

export { Event, EventTarget };

setErrorHandler(error => reportError(error));

const { addEventListener } = EventTarget.prototype;

// The library would add a listener whose signal has already been aborted.
define(EventTarget.prototype, {
  addEventListener(type: string, listener: unknown, options?: AddEventListenerOptions) {
    if (isFirstRuntime || !options?.signal?.aborted) Reflect.apply(addEventListener, this, [type, listener, options]);
  },
});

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
    ms = toUnsigned(ms, 'The timeout', Number.MAX_SAFE_INTEGER);
    const signal = new AbortSignal();
    signal[DEADLINE] = Date.now() + ms;
    // The mark keeps a finished handler from waiting for this timer.
    setTimeout(Object.assign(() => abort(signal, timeoutError()), { [DEADLINE]: true }), Math.min(ms, 2 ** 31 - 1));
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

for (const [name, type] of Object.entries({ AbortController, AbortSignal, CustomEvent, Event, EventTarget })) {
  define(type.prototype, { [Symbol.toStringTag]: name });
}
