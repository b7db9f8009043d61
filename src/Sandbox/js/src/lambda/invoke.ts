import { app, createContext, handlerOf } from '../app/app';
import { askNow, currentCall } from '../core/call';

interface CallInfo {
  id: string;
  deadline: number;
  version?: string | number;
  arn?: string;
}

/** Most handlers never read the call's details, so the host is asked on first use. */
export function createLambdaContext(): Quil.LambdaContext {
  let known: CallInfo | undefined = currentCall.isSetup ? { id: 'warm-up', deadline: Infinity } : undefined;
  const info = () => known ??= askNow<CallInfo>({ op: 'call.info' }).head;
  const context = {
    ...createContext(),
    env: app.env,
    functionName: app.name,
    memoryLimitInMB: String(app.memoryBytes >> 20),
    get functionVersion() { return String(info().version ?? '$LATEST'); },
    get invokedFunctionArn() { return info().arn ?? ''; },
    get awsRequestId() { return info().id; },
    getRemainingTimeInMillis: () => Math.max(0, info().deadline - Date.now()),
  };
  // Handlers commonly log their context, and env holds the secrets.
  return Object.defineProperty(context, 'env', { enumerable: false });
}

/** Calls a handler that returns its result, or passes it to a callback. */
export function invoke(event: unknown, context = createLambdaContext()): Promise<unknown> {
  const handler = handlerOf('handler');
  return new Promise((resolve, reject) => {
    const result = handler(event, context, (error: unknown, value: unknown) => error ? reject(error) : resolve(value));
    if (result instanceof Promise) result.then(resolve, reject);
    else if (handler.length < 3) resolve(result);
  });
}
