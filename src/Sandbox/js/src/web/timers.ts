import { currentCall } from '../core/call';
import { DEADLINE } from '../core/deadline';

type Callback = (...args: unknown[]) => void;

let lastId = 0;

function start(callback: Callback, ms: number, args: unknown[], repeats: boolean): number {
  if (typeof callback !== 'function') throw new TypeError(`A timer needs a function, not ${typeof callback}.`);
  const id = ++lastId;
  const delay = Math.max(repeats ? 1 : 0, ms | 0);
  const isUnreferenced = DEADLINE in callback;
  const schedule = () => currentCall.tasks.add({ id, dueAt: Date.now() + delay, repeats, isUnreferenced, run });
  const run = () => {
    // First, so that the callback can clear it.
    if (repeats) schedule();
    callback(...args);
  };
  schedule();
  return id;
}

const clear = (id: unknown) => currentCall.tasks.remove(Number(id));

export const timers = {
  setTimeout: (callback: Callback, ms = 0, ...args: unknown[]) => start(callback, ms, args, false),
  setInterval: (callback: Callback, ms = 0, ...args: unknown[]) => start(callback, ms, args, true),
  clearTimeout: clear,
  clearInterval: clear,
};
