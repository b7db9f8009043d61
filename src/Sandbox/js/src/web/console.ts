import { appFrames } from '../core/errors';
import { log } from '../core/log';

const counts = new Map<string, number>();
const startTimes = new Map<string, number>();

function timeLog(label = 'default', ...values: unknown[]): void {
  const start = startTimes.get(label);
  log(start === undefined ? `There is no timer "${label}".` : `${label}: ${Date.now() - start} ms`, ...values);
}

export const console = {
  log, debug: log, info: log, warn: log, error: log, group: log, groupCollapsed: log, timeLog,
  groupEnd() {},
  clear() {},
  dir(value: unknown) { log(value); },
  table(value: unknown) { log(value); },
  trace(...values: unknown[]) { log('Trace:', ...values, `\n${appFrames(new Error())}`); },
  assert(condition: unknown, ...values: unknown[]) { if (!condition) log('Assertion failed:', ...values); },
  count(label = 'default') {
    counts.set(label, (counts.get(label) ?? 0) + 1);
    log(`${label}: ${counts.get(label)}`);
  },
  countReset(label = 'default') { counts.delete(label); },
  time(label = 'default') { startTimes.set(label, Date.now()); },
  timeEnd(label = 'default') {
    timeLog(label);
    startTimes.delete(label);
  },
};
