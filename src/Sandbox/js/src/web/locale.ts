import { define } from '../core/define';
import { refuse } from '../core/runtime';

const isGiven = (args: unknown[]) => args[0] !== undefined || args[1] !== undefined;

/** All other languages use Unicode's default case mapping, as the engine does. */
const hasOwnCasing = (args: unknown[]) =>
  [args[0]].flat().some(tag => typeof tag === 'string' && /^(az|el|hy|lt|tr)\b/i.test(tag));

function guard(prototype: object, name: string, needsIntl = isGiven): void {
  const original = Reflect.get(prototype, name);
  define(prototype, {
    [name](...args: unknown[]) {
      if (needsIntl(args)) {
        refuse(`${name} cannot apply a locale or options, because there is no Intl. Omit them, or bundle a polyfill.`);
      }
      return Reflect.apply(original, this, args);
    },
  });
}

export function refuseLocales(): void {
  const TypedArray = Object.getPrototypeOf(Uint8Array);
  for (const type of [Number, BigInt, Date, Array, TypedArray]) guard(type.prototype, 'toLocaleString');
  guard(Date.prototype, 'toLocaleDateString');
  guard(Date.prototype, 'toLocaleTimeString');
  guard(String.prototype, 'localeCompare', args => args[1] !== undefined || args[2] !== undefined);
  guard(String.prototype, 'toLocaleLowerCase', hasOwnCasing);
  guard(String.prototype, 'toLocaleUpperCase', hasOwnCasing);
}
