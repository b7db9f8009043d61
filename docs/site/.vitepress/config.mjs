import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitepress';
import { contents, copyPages } from '../pages.mjs';

const home = 'docs/README.md';
const pages = fileURLToPath(new URL('../artifacts/pages', import.meta.url));
copyPages(home, pages);

export default defineConfig({
  title: 'QuilActors',
  description: 'The manual of QuilActors, a self-hosted, replicated platform for apps and their data',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  srcDir: pages,
  cacheDir: 'artifacts/cache',
  outDir: 'artifacts/html',
  ignoreDeadLinks: 'localhostLinks',
  markdown: {
    // Pages must read the same in a checkout: no extensions of the syntax, and GitHub's anchors.
    html: false,
    attrs: { disable: true },
    anchor: { slugify: heading => heading.toLowerCase().replace(/[^\p{L}\p{N}_ -]/gu, '').replaceAll(' ', '-') },
    languageAlias: { hocon: 'hcl' },
  },
  themeConfig: {
    sidebar: contents(home).map(({ text, link, path, items }) =>
      ({ text, link, collapsed: true, items: path ? contents(path) : items })),
    outline: [2, 3],
    search: { provider: 'local', options: { detailedView: true } },
  },
});
