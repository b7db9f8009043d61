// When the handler of a queued event has finished, which is when the event is deleted.
import { currentCall } from '../core/call';
import { BadAnswer } from '../core/errors';

export const isThenable = (value: unknown): value is PromiseLike<unknown> => typeof Object(value).then === 'function';

export function refuseGenerator(result: unknown): void {
  if (String(Object(result)[Symbol.toStringTag]).endsWith('Generator')) {
    throw new BadAnswer('The handler is a generator, so calling it runs nothing. Use an async function.');
  }
}

/** Awaits the result of a handler. One that returns no promise has finished when its timers have. */
export async function completionOf(result: unknown): Promise<unknown> {
  refuseGenerator(result);
  if (!isThenable(result)) await currentCall.whenIdle(() => true);
  return result;
}

/** The ids in a partial batch response, which may be JSON text. A malformed one must not pass for success. */
export function failuresIn(result: unknown, messages: { id: string }[]): string[] {
  const response = typeof result === 'string' && result.includes('"batchItemFailures"') ? JSON.parse(result) : result;
  const failures = Object(response).batchItemFailures ?? [];
  if (!Array.isArray(failures)) throw new BadAnswer('batchItemFailures must be an array.');
  return Array.from(failures, failure => {
    const { itemIdentifier } = Object(failure);
    if (messages.some(({ id }) => id === itemIdentifier)) return itemIdentifier;
    throw new BadAnswer(`The itemIdentifier "${itemIdentifier}" in batchItemFailures is no messageId of this batch.`);
  });
}
