import { build } from 'esbuild';

await build({
  entryPoints: ['plain.js', 'hono.js', 'libraries.js', 'web-apis.js', 'aws-events.js', 'jose.js'],
  bundle: true, format: 'esm', outdir: 'dist',
});
