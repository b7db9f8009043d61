import { type Binding, createEnv } from '../bindings/env';
import { currentCall } from '../core/call';
import { define } from '../core/define';
import type { Output } from '../core/message';
import { isFirstRuntime } from '../core/runtime';
import { importMain } from './modules';

export interface LoadEvent {
  kind: 'load';
  name: string;
  main: string;
  handler?: string;
  memoryBytes: number;
  env?: Record<string, string>;
  bindings?: Binding[];
}

const HANDLERS = ['fetch', 'queue', 'scheduled', 'handler', 'map', 'reduce'] as const;
type HandlerName = typeof HANDLERS[number];
type Handler = (...args: unknown[]) => unknown;
type ActorClass = new (context: Quil.ActorContext, env: object) => Record<string, unknown>;

/** The one app that this instance runs. */
export const app = {
  name: '',
  main: '',
  memoryBytes: 0,
  env: {},
  handlers: {} as Partial<Record<HandlerName, Handler>>,
  classes: new Map<string, ActorClass>(),
};

const waitUntil = (promise: Promise<unknown>) => currentCall.waitUntil(promise);

export const createContext = (): Quil.Context => ({ waitUntil });

export function handlerOf(name: HandlerName): Handler {
  const handler = app.handlers[name];
  if (handler) return handler;
  throw new TypeError(`${app.main} does not export "${name}". Add that function to its default export.`);
}

/** Whether the app leaves these events to its Lambda-style handler. */
export const usesLambda = (name: HandlerName) => !app.handlers[name] && app.handlers.handler !== undefined;

function findHandler(owners: Record<string, unknown>[], name: string): Handler | undefined {
  const owner = owners.find(candidate => typeof candidate[name] === 'function');
  return (owner?.[name] as Handler | undefined)?.bind(owner);
}

function register(module: Record<string, unknown>, lambdaHandler?: string): void {
  const lambdaName = lambdaHandler?.split('.').at(-1);
  const main = Object(module.default);
  // A function's configured handler gets all its events, whatever else the module exports. In runtime 1 it keeps
  // `fetch` and the methods of a Worker's default export, which a deployed version may rely on.
  const isKept = (name: HandlerName) => !lambdaName || name === 'map' || name === 'reduce'
    || (isFirstRuntime && (name === 'fetch' || !(name in module)));
  for (const name of HANDLERS.filter(isKept)) {
    app.handlers[name] = findHandler([main, module], name);
  }
  if (lambdaName) {
    const prefersMain = isFirstRuntime || main[lambdaName] === module[lambdaName];
    app.handlers.handler = findHandler(prefersMain ? [main, module] : [module, main], lambdaName);
  }
  if (lambdaName && !app.handlers.handler) {
    throw new TypeError(`The handler is ${lambdaHandler}, but ${app.main} does not export "${lambdaName}".`);
  }
  for (const [name, value] of Object.entries(module)) {
    if (typeof value === 'function' && value.prototype) app.classes.set(name, value as ActorClass);
  }
}

export async function load(event: LoadEvent): Promise<Output> {
  const { name, main, memoryBytes } = event;
  Object.assign(app, { name, main, memoryBytes, env: createEnv(event.env ?? {}, event.bindings ?? []) });
  define(globalThis, { process: { env: { ...event.env } } });
  register(await importMain(main), event.handler);
  const served = HANDLERS
    .filter(kind => app.handlers[kind] || (kind !== 'map' && kind !== 'reduce' && usesLambda(kind)));
  const names = new Set([...served, ...app.classes.keys()]);
  names.delete('default');
  if (names.size === 0) {
    throw new TypeError(`${main} exports no handler. Add, for example: export default { fetch(request, env) { … } }`);
  }
  return { head: { exports: [...names] } };
}
