import { appFrames } from './errors';
import { host, part } from './host';

const CAUSES_MAX = 5;

function showError(error: Error, depth: number): string {
  const code = 'code' in error && typeof error.code === 'string' ? ` [${error.code}]` : '';
  const cause = error.cause !== undefined && depth < CAUSES_MAX ? `Caused by: ${show(error.cause, depth + 1)}` : '';
  return [`${error.name}${code}: ${error.message}`, appFrames(error), cause].filter(Boolean).join('\n');
}

function show(value: unknown, depth = 0): string {
  if (value instanceof Error) return showError(value, depth);
  return Object(value) === value ? part('inspect').inspect(value) : String(value);
}

function substitute(specifier: string, value: unknown): string {
  switch (specifier) {
    case '%c': return '';
    case '%d': case '%f': return String(Number(value));
    case '%i': return String(Math.trunc(Number(value)));
    case '%j': return JSON.stringify(value);
    default: return show(value);
  }
}

/** Writes one entry, formatted as by console.log. */
export function log(...values: unknown[]): void {
  if (values.length > 1 && typeof values[0] === 'string') {
    values[0] = values[0].replace(/%[cdfijsoO%]/g, specifier => {
      if (specifier === '%%') return '%';
      return values.length > 1 ? substitute(specifier, values.splice(1, 1)[0]) : specifier;
    });
  }
  host.log(`${values.map(value => show(value)).join(' ')}\n`);
}
