import { actor } from './actor';
import { bucket } from './bucket';
import { graph } from './graph';
import { key } from './key';
import { queue, topic } from './messaging';

const factories = { actor, bucket, graph, key, queue, topic };

export interface Binding {
  name: string;
  kind: keyof typeof factories;
  target: string;
}

export function createEnv(variables: Record<string, string>, bindings: Binding[]): object {
  return { ...variables, ...Object.fromEntries(bindings.map(({ name, kind }) => [name, factories[kind](name)])) };
}
