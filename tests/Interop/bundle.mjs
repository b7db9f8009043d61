// Makes bundled/peer.mjs: the same peer in a few files. Node takes seconds to find and read the thousands of modules
// of js-libp2p, and the tests start many peers.
import { build } from 'esbuild'

await build({
  entryPoints: ['peer.mjs'],
  outdir: 'bundled',
  outExtension: { '.js': '.mjs' },
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  logLevel: 'error',
  // Some packages are CommonJS and require modules of Node.
  banner: { js: "import { createRequire as requireAt } from 'node:module'; const require = requireAt(import.meta.url);" }
})
