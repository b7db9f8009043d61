// Prepares the generator's input. The Markdown is written for reading in a checkout, so its links name files there.
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';

/** @typedef {{ text: string, path?: string, link?: string, items?: Entry[] }} Entry A page or a heading. */

const checkout = fileURLToPath(new URL('../..', import.meta.url));
/** @param {string} path */
const read = path => readFileSync(join(checkout, path), 'utf8');
/** @type {(page: string, target: string) => string} */
const resolve = (page, target) => posix.join(posix.dirname(page), target);

/**
 * Where a file of the checkout appears on the site.
 * @param {string} path
 */
function route(path) {
  const place = path.startsWith('docs/') ? path.slice('docs'.length) : `/source/${path}`;
  return place.replace(/README\.md$/, 'index.md').replaceAll('/.', '/_');
}

/**
 * @param {string} path
 * @param {string} text
 */
function write(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/**
 * The pages that an index lists, grouped by its headings.
 * @param {string} index
 */
export function contents(index) {
  /** @type {Entry[]} */
  const entries = [];
  let group = entries;
  for (const [, heading, text, target] of read(index).matchAll(/^(?:## (.+)|- \[(.+?)\]\((.+?)\))/gm)) {
    if (heading) {
      group = [];
      entries.push({ text: heading, items: group });
    } else {
      const path = resolve(index, target);
      group.push({ text, path, link: route(path).replace(/(index)?\.md$/, '') });
    }
  }
  return entries;
}

/**
 * Copies the first page, and every page and file that can be reached from it. Throws for a broken link.
 * @param {string} first
 * @param {string} folder
 */
export function copyPages(first, folder) {
  rmSync(folder, { recursive: true, force: true });
  const pages = new Set([first]);

  /**
   * @param {string} path
   * @returns {string | undefined}
   */
  function include(path) {
    if (statSync(join(checkout, path)).isDirectory()) {
      const readme = posix.join(path, 'README.md');
      return existsSync(join(checkout, readme)) ? include(readme) : undefined;
    }
    if (path.endsWith('.md')) {
      pages.add(path);
      return route(path);
    }
    // The suffix makes a browser display source code instead of downloading it.
    const address = route(path) + (/\.(png|svg|json|txt)$/.test(path) ? '' : '.txt');
    cpSync(join(checkout, path), join(folder, 'public', address));
    return address;
  }

  const relativeLink = /\[([^[\]]*)\]\(([^)\s#:]+)(#[^)\s]*)?\)/g;
  for (const page of pages) {
    write(join(folder, route(page)), read(page).replace(relativeLink, (_, text, target, anchor = '') => {
      const address = include(resolve(page, target));
      return address ? `[${text}](${address}${anchor})` : text;
    }));
  }
}
