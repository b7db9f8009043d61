import * as api from './api.js';
import { examples } from './examples.js';

/** @typedef {{ file: api.Media, title: string }} Entry */

/** @type {(selector: string, parent?: ParentNode) => HTMLElement} */
const $ = (selector, parent = document) => /** @type {HTMLElement} */ (parent.querySelector(selector));

const REFRESH_MS = 2000;
const searchForm = /** @type {HTMLFormElement} */ ($('#search'));
const uploadForm = /** @type {HTMLFormElement} */ ($('#upload'));
const uploadFields = /** @type {HTMLFieldSetElement} */ ($('fieldset'));
const cardTemplate = /** @type {HTMLTemplateElement} */ ($('#card'));
let lastSearch = 0;

/** @param {string} text */
function say(text, isError = false) {
  $('.note').textContent = text;
  $('.note').classList.toggle('error', isError);
}

/** @param {unknown} error */
const report = error => say(error instanceof Error ? error.message : String(error), true);

/**
 * @param {HTMLButtonElement} button
 * @param {string} id
 * @param {string} [method]
 */
async function updateLikes(button, id, method) {
  button.disabled = true;
  try {
    const { count, liked } = await api.likes(id, method);
    $('span', button).textContent = String(count);
    button.ariaPressed = String(liked);
  } catch (error) {
    report(error);
  }
  button.disabled = false;
}

/** @param {api.Item} item */
function createCard({ id, title, type, size }) {
  const card = document.importNode($('li', cardTemplate.content), true);
  const [kind, format] = type.split('/');
  const src = `/media/${id}`;
  card.id = id;
  card.prepend(kind === 'video'
    ? Object.assign(document.createElement('video'), { controls: true, preload: 'metadata', ariaLabel: title, src })
    : Object.assign(document.createElement('img'), { loading: 'lazy', alt: title, src }));
  $('h2', card).textContent = title;
  $('p', card).textContent = `${format.toUpperCase()} · ${Math.ceil(size / 1024)} KiB`;

  const button = /** @type {HTMLButtonElement} */ ($('.like', card));
  button.addEventListener('click', () => updateLikes(button, id, button.ariaPressed === 'true' ? 'DELETE' : 'PUT'));
  updateLikes(button, id);
  return card;
}

/**
 * Leaves existing cards in place, so that a video keeps playing.
 * @param {api.Item[]} items
 */
function show(items) {
  const list = $('#items');
  const cards = items.map(item => document.getElementById(item.id) ?? createCard(item));
  for (const card of list.querySelectorAll('li')) if (!cards.includes(card)) card.remove();
  cards.forEach((card, index) => {
    if (list.children[index] !== card) list.insertBefore(card, list.children[index] ?? null);
  });
}

async function refresh() {
  const thisSearch = ++lastSearch;
  const filter = /** @type {Record<string, string>} */ (Object.fromEntries(new FormData(searchForm)));
  const items = await api.search(filter).catch(report);
  if (!items || thisSearch !== lastSearch) return;
  show(items);
  $('#empty').hidden = items.length > 0;
  $('#empty').textContent = filter.text || filter.kind
    ? 'Nothing matches your search.'
    : 'The gallery is empty. Upload a file, or add the examples.';
}

/** @param {Iterable<Entry> | AsyncIterable<Entry>} entries */
async function uploadAll(entries) {
  uploadFields.disabled = true;
  try {
    for await (const { file, title } of entries) {
      say(`Uploading ${title || file.name}…`);
      await api.upload(file, title);
    }
    uploadForm.reset();
    say('Uploaded. New items appear once the queue worker has indexed them.');
  } catch (error) {
    report(error);
  }
  uploadFields.disabled = false;
}

document.addEventListener('submit', event => event.preventDefault());
uploadForm.addEventListener('submit', () => {
  const entry = /** @type {{ file: File, title: string }} */ (Object.fromEntries(new FormData(uploadForm)));
  uploadAll([entry]);
});
$('#examples').addEventListener('click', () => uploadAll(examples()));
searchForm.addEventListener('input', refresh);

for (;;) {
  if (!document.hidden) await refresh();
  await api.pause(REFRESH_MS);
}
