import { define } from '../core/define';
import { log } from '../core/log';

let hasWarned = false;

function warnAbout(prototype: object, name: string, localeIndex = 0): void {
  const original = Reflect.get(prototype, name);
  define(prototype, {
    [name](...args: unknown[]) {
      if (args.length > localeIndex && !hasWarned) {
        hasWarned = true;
        log(`${name} ignores its locale and options, because this runtime has no Intl.`);
      }
      return Reflect.apply(original, this, args);
    },
  });
}

export function warnAboutLocales(): void {
  for (const type of [Number, BigInt, Date]) warnAbout(type.prototype, 'toLocaleString');
  warnAbout(Date.prototype, 'toLocaleDateString');
  warnAbout(Date.prototype, 'toLocaleTimeString');
  warnAbout(String.prototype, 'localeCompare', 1);
}
