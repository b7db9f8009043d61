// Runs a WASI command under node:wasi, once with each folder as its root.
//   node each.mjs MODULE ARGUMENTS_AS_JSON ROOT...
import { readFileSync } from "node:fs";
import { WASI } from "node:wasi";

const [module, args, ...roots] = process.argv.slice(2);
const compiled = new WebAssembly.Module(readFileSync(module));

for (const root of roots) {
  const wasi = new WASI({ version: "preview1", args: JSON.parse(args), preopens: { "/": root } });
  const status = wasi.start(new WebAssembly.Instance(compiled, { wasi_snapshot_preview1: wasi.wasiImport }));
  if (status !== 0)
    throw new Error(`${module} exited with status ${status} in ${root}`);
}
