// Loads the app's files as ES modules, CommonJS modules or JSON.
import { decodeSource } from '../core/bytes';
import { locate } from '../core/errors';
import { host } from '../core/host';

interface CommonJsModule {
  exports: unknown;
}

const SUFFIXES = ['', '.ts', '.js', '.mjs', '.cjs', '.json', '/index.ts', '/index.js'];
const required = new Map<string, CommonJsModule>();
const importers = new Map<string, Set<string>>();

function read(path: string): string {
  const bytes = host.file(path);
  const text = bytes ? decodeSource(bytes) : '';
  return text.startsWith('#!') ? `//${text}` : text;
}

const folderOf = (path: string) => path.split('/').slice(0, -1);

function find(base: string, specifier: string): string | undefined {
  const segments = folderOf(base);
  for (const segment of specifier.split('/')) {
    if (segment === '..' && segments.pop() === undefined) return undefined;
    if (segment !== '..' && segment !== '.' && segment !== '') segments.push(segment);
  }
  const path = segments.join('/');
  // TypeScript's convention is to import a.ts as a.js.
  return [...SUFFIXES.map(suffix => (path + suffix).replace(/^\//, '')), path.replace(/\.js$/, '.ts')]
    .find(candidate => host.file(candidate));
}

const isRelative = (specifier: string) => /^\.\.?(\/|$)/.test(specifier);

function importError(base: string, specifier: string): Error {
  const reason = isRelative(specifier)
    ? 'the app has no such file. Names are case-sensitive, files in site.folder cannot be imported, and JavaScript '
      + 'must import TypeScript with the .ts extension.'
    : 'only relative imports work, and Node.js modules are not available. Bundle npm packages with the build command '
      + 'in app.conf, for example with esbuild.';
  const error = new Error(`Cannot import "${specifier}": ${reason}`);
  const statement = new RegExp(`(from|import|require)[\\s(]*["']${RegExp.escape(specifier)}["']`);
  const index = read(base).split('\n').findIndex(line => line.includes(specifier) && statement.test(line));
  return index < 0 ? error : locate(error, base, index + 1);
}

export function resolve(base: string, specifier: string): string {
  const path = isRelative(specifier) && find(base, specifier);
  if (!path) throw importError(base, specifier);
  importers.set(path, (importers.get(path) ?? new Set<string>()).add(base));
  return path;
}

function parseJsonFile(path: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw locate(error, path, Number(/line (\d+)/.exec(error.message)?.[1] ?? 1));
  }
}

const compile = (path: string, text: string) =>
  host.evaluate(`(function (exports, require, module, __filename, __dirname) {${text}\n})`, path) as Function;

/** As in Node.js, a file of unknown type is an ES module if it does not compile as CommonJS. */
function isCommonJs(path: string, text: string): boolean {
  if (path.endsWith('.cjs')) return true;
  if (path.endsWith('.mjs') || !(text.includes('exports') || text.includes('require('))) return false;
  try {
    compile(path, text);
    return true;
  } catch {
    return false;
  }
}

export function requireFile(path: string): unknown {
  const known = required.get(path);
  if (known) return known.exports;
  const module: CommonJsModule = { exports: {} };
  const require = (specifier: string) => requireFile(resolve(path, specifier));
  // Registered before it runs, so that cyclic requires end.
  required.set(path, module);
  try {
    const text = read(path);
    if (path.endsWith('.json')) module.exports = parseJsonFile(path, text);
    else compile(path, text).call(module.exports, module.exports, require, module, path, folderOf(path).join('/'));
  } catch (error) {
    required.delete(path);
    throw error;
  }
  return module.exports;
}

/** The text of an ES module. For other files, that is a module which re-exports their values. */
export function source(path: string): string {
  const text = read(path);
  const isJson = path.endsWith('.json');
  if (!isJson && !isCommonJs(path, text)) return text;
  const exported = Object(requireFile(path));
  const names = isJson ? [] : Object.keys(exported).filter(name => name !== 'default');
  return [
    `const all = __quil.require(${JSON.stringify(path)});`,
    `export default ${exported.__esModule ? 'all.default' : 'all'};`,
    ...names.map(name => JSON.stringify(name))
      .map((name, index) => `const v${index} = all[${name}]; export { v${index} as ${name} };`),
  ].join('\n');
}

/** For a missing export, the engine names the module that lacks it, but not the import. */
function locateMissingExport(error: SyntaxError): Error {
  const [, name, path] = /^Could not find export '(.+)' in module '(.+)'$/.exec(error.message) ?? [];
  for (const base of importers.get(path) ?? []) {
    const text = read(base);
    for (const match of text.matchAll(/\b(?:import|export)\b([\w$\s,]*(?:\{[^}]*\})?)\s*from\s*["']([^"']+)/g)) {
      const names = match[1].replace(/^\s*[\w$]+/, 'default').split(/[\s,{}]+/);
      if (names.includes(name) && find(base, match[2]) === path) {
        return locate(error, base, text.slice(0, match.index).split('\n').length);
      }
    }
  }
  return error;
}

export async function importMain(path: string): Promise<Record<string, unknown>> {
  try {
    // import() needs a caller with a file name, which the prelude's bytecode lacks.
    return await host.evaluate(`import(${JSON.stringify(`./${path}`)})`, '<main>') as Record<string, unknown>;
  } catch (error) {
    throw error instanceof SyntaxError ? locateMissingExport(error) : error;
  }
}
