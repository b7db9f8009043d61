// The options of a Request that most apps leave at their defaults.
import { toEnum } from '../core/idl';
import { refuse } from '../core/runtime';

export const DEFAULT_SETTINGS = {
  cache: 'default', credentials: 'same-origin', duplex: 'half', integrity: '', keepalive: false, mode: 'cors',
  priority: 'auto', redirect: 'follow', referrer: 'about:client', referrerPolicy: '',
};

export type Settings = typeof DEFAULT_SETTINGS;

const oneOf = (...allowed: string[]) => (value: unknown, name: string) => toEnum(value, `The option ${name}`, allowed);

const READERS = Object.entries({
  cache: oneOf('default', 'no-store', 'reload', 'no-cache', 'force-cache', 'only-if-cached'),
  credentials: oneOf('omit', 'same-origin', 'include'),
  duplex: oneOf('half'),
  integrity: String,
  keepalive: Boolean,
  mode: oneOf('same-origin', 'no-cors', 'cors'),
  priority: oneOf('high', 'low', 'auto'),
  redirect: oneOf('follow', 'manual', 'error'),
  referrer: (value: unknown) => URL.parse(`${value}`)?.href ?? `${value}`,
  referrerPolicy: oneOf('', 'no-referrer', 'no-referrer-when-downgrade', 'same-origin', 'origin', 'strict-origin',
    'origin-when-cross-origin', 'strict-origin-when-cross-origin', 'unsafe-url'),
});

/** With these, other runtimes choose a request's route or certificates, or transform its response. */
function refuseExtensions(init: object): void {
  const name = ['agent', 'client', 'dispatcher', 'proxy', 'tls', 'unix'].find(key => Reflect.get(init, key))
    ?? Object.keys(Reflect.get(init, 'cf') ?? {}).map(key => `cf.${key}`).find(key => !key.startsWith('cf.cache'));
  if (name) refuse(`The option ${name} is not supported. Leave it out.`);
}

export function readSettings(init: object, inherited: Settings): Settings {
  refuseExtensions(init);
  const settings = { ...inherited };
  for (const [name, read] of READERS) {
    const value = Reflect.get(init, name);
    if (value !== undefined && value !== null) Reflect.set(settings, name, read(value, name));
  }
  if (settings.cache === 'only-if-cached' && settings.mode !== 'same-origin') {
    refuse('The cache mode "only-if-cached" needs the mode "same-origin".');
  }
  return settings;
}
