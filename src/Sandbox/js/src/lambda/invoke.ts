import { app, createContext, handlerOf } from '../app/app';
import { askNow, currentCall } from '../core/call';
import { isFirstRuntime } from '../core/runtime';
import type { Task } from '../core/tasks';
import { isThenable, refuseGenerator } from '../events/completion';

interface CallInfo {
  id: string;
  deadline: number;
  version?: string | number;
  arn?: string;
}

export type CallContext = Omit<Quil.LambdaContext, 'succeed' | 'fail' | 'done'>;

export const accountOf = (context: CallContext) => context.invokedFunctionArn.split(':')[4] ?? '';

const isError = (error: unknown) => isFirstRuntime ? Boolean(error) : error !== undefined && error !== null;

/** Most handlers never read the call's details, so the host is asked on first use. */
export function createLambdaContext(): CallContext {
  let known: CallInfo | undefined = currentCall.isSetup ? { id: 'warm-up', deadline: Infinity } : undefined;
  const info = () => known ??= askNow<CallInfo>({ op: 'call.info' }).head;
  const context = {
    ...createContext(),
    env: app.env,
    functionName: app.name,
    memoryLimitInMB: String(app.memoryBytes >> 20),
    logGroupName: `/aws/lambda/${app.name}`,
    logStreamName: app.name,
    callbackWaitsForEmptyEventLoop: !isFirstRuntime,
    get functionVersion() { return String(info().version ?? '$LATEST'); },
    get invokedFunctionArn() { return info().arn ?? ''; },
    get awsRequestId() { return info().id; },
    getRemainingTimeInMillis: () => Math.max(0, info().deadline - Date.now()),
  };
  // Handlers commonly log their context, and env holds the secrets.
  return Object.defineProperty(context, 'env', { enumerable: false });
}

/**
 * Calls the handler as Lambda's runtime for Node.js 22 does. It ends when its promise settles, through its context, or
 * when the event loop is empty. Unlike there, a returned value is the result unless the callback gives one.
 */
export function invoke(event: unknown, context = createLambdaContext(), isQueued = false): Promise<unknown> {
  const handler = handlerOf('handler');
  return new Promise((resolve, reject) => {
    let given: { value: unknown } | undefined;
    let hasEnded = false;
    const succeed = (value: unknown) => { hasEnded = true; resolve(given ? given.value : value); };
    const fail = (error: unknown) => { hasEnded = true; reject(error ?? new Error('The handler failed.')); };
    const done = (error: unknown, value: unknown) => isError(error) ? fail(error) : succeed(value);
    const succeedWhenIdle = (value: unknown, waitsFor: (timer: Task) => boolean = () => true) => {
      if (!hasEnded) void currentCall.whenIdle(waitsFor).then(() => succeed(value));
    };
    const callback = (error: unknown, value: unknown) => {
      if (isError(error) || !context.callbackWaitsForEmptyEventLoop) return done(error, value);
      given ??= { value };
      succeedWhenIdle(value);
    };
    try {
      const result = handler(event, Object.assign(context, { succeed, fail, done }), callback);
      refuseGenerator(result);
      // A caller gets a returned value even if a timer is left that cannot end in time. The value may be a timer's id.
      const mayEnd = (timer: Task) => timer.id === result
        || (!timer.repeats && timer.dueAt < Date.now() + context.getRemainingTimeInMillis());
      const awaitsAllTimers = result === undefined || isQueued || handler.length >= 3;
      if (isThenable(result)) Promise.resolve(result).then(succeed, fail);
      else succeedWhenIdle(result, awaitsAllTimers ? undefined : mayEnd);
    } catch (error) {
      fail(error);
    }
  });
}

/** For an event that success deletes. It also fails if work fails that the handler did not await. */
export function invokeQueued(event: unknown, context = createLambdaContext()): Promise<unknown> {
  return invoke(event, context, true).finally(() => currentCall.confirm());
}
