import { app } from '../app/app';
import { storage } from '../bindings/storage';
import type { Bytes } from '../core/bytes';
import { type Output, parseJson, toJson } from '../core/message';

export interface ActorEvent {
  kind: 'actor';
  class: string;
  id: string;
  method: string;
}

export async function serveActor(event: ActorEvent, body: Bytes): Promise<Output> {
  const Class = app.classes.get(event.class);
  if (!Class) throw new TypeError(`${app.main} does not export the class ${event.class}.`);
  const instance = new Class({ id: event.id, storage }, app.env);
  const method = event.method in Object.prototype ? undefined : instance[event.method];
  if (typeof method !== 'function') throw new TypeError(`The class ${event.class} has no method "${event.method}".`);
  const result = await method.apply(instance, parseJson(body));
  return { head: {}, body: result === undefined ? '' : toJson(result, `The result of ${event.method}`) };
}
