import { part } from './host';

/** A handler returned something that is not a valid output. */
export class BadAnswer extends TypeError {}

export interface Failure {
  name: string;
  message: string;
  stack: string;
  outcome?: 'OutOfMemory' | 'BadAnswer';
}

/** The frames of the app's own code. Those of the prelude have no file name. */
export function appFrames(error: Error): string {
  return String(error.stack ?? '').split('\n')
    .filter(line => /^\s+at .*:\d+/.test(line) && !line.includes('<null>')).join('\n');
}

export function describeFailure(thrown: unknown): Failure {
  if (!(thrown instanceof Error)) {
    return { name: 'Error', message: typeof thrown === 'string' ? thrown : part('inspect').inspect(thrown), stack: '' };
  }
  const failure: Failure = { name: String(thrown.name), message: String(thrown.message), stack: appFrames(thrown) };
  if (thrown instanceof BadAnswer) failure.outcome = 'BadAnswer';
  if (failure.name === 'InternalError' && failure.message.startsWith('out of memory')) failure.outcome = 'OutOfMemory';
  return failure;
}

/** Attributes an error to a place in the app's source. */
export function locate(error: Error, path: string, line: number): Error {
  return Object.defineProperty(error, 'stack', { value: `    at ${path}:${line}:1`, configurable: true });
}

/** Puts file and line first, as a compiler does. */
export function withLocation(failure: Failure): Failure {
  const place = /^\s+at (?:.*? \()?([^<(\n]+?:\d+):\d+\)?$/m.exec(failure.stack);
  return { ...failure, message: `${place ? `${place[1]}: ` : ''}${failure.name}: ${failure.message}` };
}
