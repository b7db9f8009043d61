import * as api from './api.js';
import { examples } from './examples.js';

const REFRESH_MS = 2000;
const $ = (selector, parent = document) => parent.querySelector(selector);
let lastSearch = 0;

function say(text, isError = false) {
  $('.note').textContent = text;
  $('.note').classList.toggle('error', isError);
}

const report = error => say(error.message, true);

async function updateLikes(button, id, method) {
  button.disabled = true;
  try {
    const { count, liked } = await api.likes(id, method);
    $('span', button).textContent = count;
    button.ariaPressed = liked;
  } catch (error) {
    report(error);
  }
  button.disabled = false;
}

function createCard({ id, title, type, size }) {
  const card = $('li', $('#card').content).cloneNode(true);
  const [kind, format] = type.split('/');
  const src = `/media/${id}`;
  card.id = id;
  card.prepend(kind === 'video'
    ? Object.assign(document.createElement('video'), { controls: true, preload: 'metadata', ariaLabel: title, src })
    : Object.assign(document.createElement('img'), { loading: 'lazy', alt: title, src }));
  $('h2', card).textContent = title;
  $('p', card).textContent = `${format.toUpperCase()} · ${Math.ceil(size / 1024)} KiB`;

  const button = $('.like', card);
  button.addEventListener('click', () => updateLikes(button, id, button.ariaPressed === 'true' ? 'DELETE' : 'PUT'));
  updateLikes(button, id);
  return card;
}

/** Leaves existing cards in place, so that a video keeps playing. */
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
  const filter = Object.fromEntries(new FormData($('#search')));
  const items = await api.search(filter).catch(report);
  if (!items || thisSearch !== lastSearch) return;
  show(items);
  $('#empty').hidden = items.length > 0;
  $('#empty').textContent = filter.text || filter.kind
    ? 'Nothing matches your search.'
    : 'The gallery is empty. Upload a file, or add the examples.';
}

async function uploadAll(entries) {
  $('fieldset').disabled = true;
  try {
    for await (const { file, title } of entries) {
      say(`Uploading ${title || file.name}…`);
      await api.upload(file, title);
    }
    $('#upload').reset();
    say('Uploaded. New items appear once the queue worker has indexed them.');
  } catch (error) {
    report(error);
  }
  $('fieldset').disabled = false;
}

document.addEventListener('submit', event => event.preventDefault());
$('#upload').addEventListener('submit', event => uploadAll([Object.fromEntries(new FormData(event.target))]));
$('#examples').addEventListener('click', () => uploadAll(examples()));
$('#search').addEventListener('input', refresh);

for (;;) {
  if (!document.hidden) await refresh();
  await api.pause(REFRESH_MS);
}
