// Writes dist/: the engine, the prelude and its parts as bytecode, and the licenses of everything in them.
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { build } from 'esbuild';
import { CompileFlags, QuickJS } from 'quickjs-wasi';

const engine = 'node_modules/quickjs-wasi';
const packages = new Set([engine]);
const compiler = await QuickJS.create({ wasm: readFileSync(`${engine}/quickjs.wasm`) });

/**
 * Compiles a module and its imports to a script whose result is the module's exports.
 * @param {string} entry
 */
async function compile(entry) {
  const { outputFiles, metafile } = await build({
    entryPoints: [entry], bundle: true, format: 'iife', globalName: 'part', minifySyntax: true,
    metafile: true, write: false, tsconfigRaw: {},
    // Its build for browsers relies on a complete TextDecoder, which is what this part provides.
    platform: entry.endsWith('/encodings.ts') ? 'neutral' : 'browser',
  });
  for (const input of Object.keys(metafile.inputs)) {
    const folder = /node_modules\/(@[^/]+\/)?[^/]+/.exec(input);
    if (folder) packages.add(folder[0]);
  }
  const script = `(() => { 'use strict'; ${outputFiles[0].text}; return part; })()`;
  const bytecode = compiler.compile(script, 'prelude', 0, CompileFlags.STRIP_SOURCE | CompileFlags.STRIP_DEBUG);
  writeFileSync(`dist/${basename(entry, '.ts')}.bin`, bytecode);
}

/** @param {string} folder */
function license(folder) {
  const { name, version } = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8'));
  const file = readdirSync(folder).find(entry => /^licen[sc]e/i.test(entry));
  if (!file) throw new Error(`The package ${name} has no license file.`);
  return `${name} ${version}\n\n${readFileSync(`${folder}/${file}`, 'utf8').trim()}\n`;
}

rmSync('dist', { recursive: true, force: true });
mkdirSync('dist');
copyFileSync(`${engine}/quickjs.wasm`, 'dist/quickjs.wasm');
for (const name of ['encoding', 'url', 'headers', 'crypto', 'structured-clone']) {
  copyFileSync(`${engine}/extensions/${name}/${name}.so`, `dist/${name}.so`);
}
for (const part of readdirSync('src/parts').toSorted()) await compile(`src/parts/${part}`);
await compile('src/prelude.ts');
writeFileSync('dist/LICENSES.txt', [...packages].toSorted().map(license).join(`\n${'-'.repeat(80)}\n\n`));
