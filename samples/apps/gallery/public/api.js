/** @typedef {{ id: string, title: string, type: string, size: number }} Item */
/** @typedef {Blob & { name?: string }} Media */

const ATTEMPTS = 8;

const visitor = localStorage.visitor ??= crypto.getRandomValues(new BigUint64Array(1))[0].toString(36);

/** @param {number} ms */
export const pause = ms => new Promise(resolve => setTimeout(resolve, ms));

/**
 * All requests are idempotent, so they can be repeated while the network recovers from the loss of a node.
 * @param {string} path
 * @param {RequestInit} [options]
 */
async function request(path, options) {
  for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
    const response = await fetch(path, options).catch(() => null);
    if (response?.ok) return response.json();
    if (response && ![429, 503, 504].includes(response.status)) throw new Error(await response.text());
    await pause(500 * attempt);
  }
  throw new Error('The gallery is not responding. Try again later.');
}

/** @type {(filter: Record<string, string>) => Promise<Item[]>} */
export const search = filter => request(`/api/items?${new URLSearchParams(filter)}`);

/** @type {(id: string, method?: string) => Promise<{ count: number, liked: boolean }>} */
export const likes = (id, method = 'GET') => request(`/api/items/${id}/likes/${visitor}`, { method });

/**
 * @param {Media} file
 * @param {string} title
 */
export function upload(file, title) {
  // A request may have 6 MiB, including the form's other fields.
  if (file.size > 6 * 2 ** 20 - 4096) throw new Error(`${file.name} is too large. The limit is 6 MiB.`);
  const body = new FormData();
  body.set('file', file);
  body.set('title', title);
  return request('/api/items', { method: 'POST', body });
}
