// Runs each line of standard input as a function's body with the package's entry point for Node.js, and prints its
// result as a line of JSON. Argument: the folder of the package.
import { rmSync } from "node:fs";
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const folder = process.argv[2];
const outfile = `${folder}/node-${process.pid}.mjs`;
const contents = `
  export * from "./src/node.ts";
  export { formatLink, formatWords, parseLink, parseWords } from "./src/core/welcome.ts";
  export { toStatement, parseLines } from "./src/core/nquads.ts";
  export * as oxigraph from "oxigraph";`;
await createRequire(`${folder}/`)("esbuild").build({
  stdin: { contents, resolveDir: folder }, bundle: true, format: "esm", platform: "node", packages: "external", outfile,
});
Object.assign(globalThis, await import(outfile).finally(() => rmSync(outfile)));

const AsyncFunction = (async () => {}).constructor;
for await (const line of createInterface(process.stdin))
  console.log(JSON.stringify(String(await new AsyncFunction(JSON.parse(line))())));
