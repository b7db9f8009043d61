/** On a signal that will time out: when it does. fetch passes this on, so that the host ends the request. */
export const DEADLINE = Symbol.for('quil.deadline');

export const deadlineOf = (signal?: object): number => (signal && Reflect.get(signal, DEADLINE)) ?? Infinity;

export const timeoutError = () => new DOMException('The operation timed out.', 'TimeoutError');
