/** On a signal that will time out: when it does. No timer can interrupt a host call, so fetch passes this on. */
export const DEADLINE = Symbol.for('quil.deadline');

export const deadlineOf = (signal?: object): number => (signal && Reflect.get(signal, DEADLINE)) ?? Infinity;

export const timeoutError = () => new DOMException('The operation timed out.', 'TimeoutError');
