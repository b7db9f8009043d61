import { tagOf } from '../core/idl';
import { isFirstRuntime, refuse } from '../core/runtime';

/** Returns the named options, and refuses all others, so that none is silently ignored. */
export function accept<T>(options: T | undefined, subject: string, ...names: string[]): Partial<T> {
  if (options === undefined || options === null) return {};
  if (tagOf(options) !== 'Object') refuse(`${subject} takes a plain object, not a ${tagOf(options)}.`);
  for (const name in options) {
    if (names.includes(name) || options[name] === undefined || options[name] === null) continue;
    const remedy = names.length > 0 ? `It takes ${names.join(', ')}.` : 'It takes no options.';
    refuse(`The option ${name} is not supported in ${subject}. ${remedy}`);
  }
  if (isFirstRuntime) return options;
  return Object.fromEntries(names.map(name => [name, options[name as keyof T]])) as Partial<T>;
}

/** For a method that reads no options. Array methods such as map pass an index in their place. */
export function refuseOptions(options: unknown, subject: string, ...except: string[]): void {
  if (typeof options !== 'number') accept(options, subject, ...except);
}
