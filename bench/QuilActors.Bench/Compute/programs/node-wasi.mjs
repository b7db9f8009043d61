// Runs a WASI command several times under node:wasi, and prints the least processor time in seconds. The earlier runs
// include the work of V8's compilers.
//   node node-wasi.mjs SETTINGS.json
import { readFileSync } from "node:fs";
import { WASI } from "node:wasi";

/** @type {{ module: string, root: string, args: string[], runs: number }} */
const { module, root, args, runs } = JSON.parse(readFileSync(process.argv[2], "utf8"));
const compiled = new WebAssembly.Module(readFileSync(module));

function run() {
  const before = process.cpuUsage();
  const wasi = new WASI({ version: "preview1", args, preopens: { "/": root }, stdout: process.stderr.fd });
  const status = wasi.start(new WebAssembly.Instance(compiled, { wasi_snapshot_preview1: wasi.wasiImport }));
  if (status !== 0)
    throw new Error(`${module} exited with status ${status}`);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

console.log(Math.min(...Array.from({ length: runs }, run)));
