// A list is a private graph, with a private chat that is named after the graph's id.
import {
  type Changes, formatName, type Graph, iri, literal, type PrivateChat, PrivateClient, type PrivateGraph, SpaceError,
  statement, UnknownOutcome,
} from '@quilactors/private';
import init, * as oxigraph from 'oxigraph/web.js';
import wasm from 'oxigraph/web_bg.wasm';

const keys = 'lists';
const relay = `${location.origin}/lists`;
const options = { oxigraph, page: `${location.origin}/`, device: 'browser', onNotice: notify };
const [hasText, hasTime, isDone] = [iri('urn:list:text'), iri('urn:list:time'), iri('urn:list:done')];
const invitation = new URLSearchParams(location.hash.slice(1));
const chatName = (list: PrivateGraph) => `chat ${list.id}`;
/** This key is in localStorage until the user has confirmed the newest words. They themselves are never stored. */
const unsaved = 'words are unsaved';
let me: PrivateClient | undefined;

const $ = <T extends HTMLElement>(id: string) => document.getElementById(id) as T;

/** Strings become text nodes, so no user's text is ever read as HTML. */
function element(tag: string, properties: object, ...children: (Node | string)[]): HTMLElement {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children);
  return node;
}

/** The package's own texts advise calls that this page does not offer. */
const explanations: Partial<Record<SpaceError['code'], string>> = {
  exists: 'You have this list already. Send the link to the person whom it invites.',
  removed: 'You are no longer a member of this list. Ask a member for a new link.',
  refused: 'That was refused. Try another name, or ask a member for a new link.',
};

function notify(problem: unknown) {
  $('notice').textContent = (problem instanceof SpaceError && explanations[problem.code])
    || (problem instanceof Error ? problem.message : String(problem));
  $('notice').hidden = !problem;
}

/** The package reports an outage, but not its end. */
async function watchOutage(client: PrivateClient) {
  const text = $('notice').textContent;
  if (text?.endsWith('This device keeps trying.') && await client.sync().then(() => true, () => false)
    && $('notice').textContent === text) notify('');
  setTimeout(watchOutage, 3000, client);
}

/** If the connection breaks during a write, this waits until its outcome is known. */
async function once(write: () => Promise<unknown>, attempt = write()): Promise<void> {
  try {
    if (await attempt === false) await once(write);
  } catch (error) {
    if (!(error instanceof UnknownOutcome)) throw error;
    notify('The connection has broken. Trying again…');
    await once(write, new Promise(resume => setTimeout(resume, 3000)).then(() => error.settle()));
    notify('');
  }
}

function onSubmit(id: string, action: (field: (name: string) => string) => Promise<unknown>) {
  const form = $<HTMLFormElement>(id);
  const button = form.querySelector('button') as HTMLButtonElement;
  form.addEventListener('submit', async event => {
    event.preventDefault();
    notify('');
    const fields = new FormData(form);
    const inputs = [...form.querySelectorAll('input')];
    if (inputs.some(input => input.required && !input.value.trim())) return notify('Please type more than spaces.');
    const setBusy = (isBusy: boolean) => inputs.forEach(input => input.readOnly = isBusy);
    setBusy(button.disabled = true);
    await action(name => String(fields.get(name)).trim()).then(() => form.reset(), notify);
    setBusy(button.disabled = false);
  });
}

function setUnsaved(isUnsaved: boolean) {
  if (isUnsaved) localStorage.setItem(unsaved, 'yes');
  else localStorage.removeItem(unsaved);
}

async function showWords(words: string) {
  $('words').replaceChildren(...words.split(' ').map(word => element('li', {}, word)));
  $<HTMLDialogElement>('backup').showModal();
  await new Promise(resume => $('backup').addEventListener('close', resume));
  $('unsaved').hidden = !localStorage.getItem(unsaved);
}

async function renewWords() {
  if (!confirm('Your old words and your unused links will stop working. Continue?')) return;
  setUnsaved(true);
  await showWords(await (await user()).replaceWords());
}

/** Creates the user at the first visit. */
async function user(): Promise<PrivateClient> {
  if (me) return me;
  // Another tab may be creating the user.
  me = await navigator.locks.request(keys, async () => {
    if (await PrivateClient.exists(keys)) return PrivateClient.open(keys, relay, options);
    setUnsaved(true);
    return PrivateClient.create(keys, relay, options);
  });
  if (me.recoveryWords) await showWords(me.recoveryWords);
  return me;
}

function drawItems(graph: Graph) {
  const change = (changes: () => Changes) =>
    once(() => graph.update(changes)).catch((error: Error) => notify(`Your change is not saved. ${error.message}`));
  const rows = graph.select(`SELECT * { ?item <urn:list:text> ?text ; <urn:list:time> ?time
    OPTIONAL { ?item <urn:list:done> ?done } } ORDER BY ?time`);
  $('items').replaceChildren(...rows.flatMap(({ item: subject, text, done }) => {
    if (!subject || !text) return [];
    const mark = [statement(subject, isDone, literal(true))];
    // The box shows only what is saved. A saved change draws the list again.
    const onchange = async ({ target: box }: { target: HTMLInputElement }) => {
      Object.assign(box, { checked: !!done, indeterminate: true });
      await change(() => done ? { delete: mark } : { insert: graph.match({ subject }).length ? mark : [] });
      box.indeterminate = false;
    };
    const onclick = () => change(() => ({ delete: graph.match({ subject }) }));
    return element('li', {},
      element('label', {}, element('input', { type: 'checkbox', checked: !!done, onchange }),
        element('span', {}, text.value)),
      element('button', { ariaLabel: `Remove ${text.value}`, onclick }, '✕'));
  }));
}

async function followList(list: PrivateGraph) {
  for await (const graph of list.follow()) {
    drawItems(graph);
    const { members } = await list.who();
    $('members').textContent = members.map(({ name, isSelf, standing }) =>
      formatName(name) + (isSelf ? ' (you)' : standing === 'active' ? '' : ` (${standing})`)).join(' · ');
  }
}

async function followChat(chat: PrivateChat) {
  for await (const { from, isOwn, time, text = '' } of chat.follow()) {
    const heading = element('small', {}, element('bdi', {}, formatName(from)), ` · ${time.toLocaleString([],
      { month: 'short', day: 'numeric', hour: 'numeric', minute: '2-digit' })}`);
    $('messages').append(element('li', { className: isOwn ? 'own' : '' }, heading, text));
    $('messages').scrollTop = $('messages').scrollHeight;
  }
}

async function showList(client: PrivateClient, list: PrivateGraph) {
  document.title = $('title').textContent = list.name.slice(5);
  $('main').hidden = false;
  // A name cannot change. If the list named its chat, a member could point it at another chat of this user.
  const chat = client.spaces().then(async spaces => {
    const found = spaces.find(space => space.name === chatName(list));
    const { members } = await list.who();
    // A list that was never shared may lack its chat, if the connection broke between their creations.
    return !found && members.length === 1 ? client.createChat(chatName(list), { as: members[0]?.name })
      : client.chat(found?.id ?? chatName(list));
  });
  void watchOutage(client);
  onSubmit('send', field => once(async () => (await chat).send(field('text'))));
  onSubmit('add', field => {
    const item = iri(`urn:uuid:${crypto.randomUUID()}`);
    const insert = [statement(item, hasText, literal(field('text'))), statement(item, hasTime, literal(Date.now()))];
    return once(() => list.graph.update(() => ({ insert })));
  });
  onSubmit('invite', async field => {
    const [name, rights] = [field('name'), { admin: true }];
    const [link, chatLink] = [await list.invite(name, rights), await (await chat).invite(name, rights)];
    $<HTMLInputElement>('link').value = `${link}&chat=${/join=([^&]+)/.exec(chatLink)?.[1]}`;
    $('sharing').hidden = false;
    $<HTMLInputElement>('link').select();
  });
  await Promise.all([followList(list), chat.then(followChat)]);
}

onSubmit('create', async field => {
  const [client, as] = [await user(), field('name')];
  const list = await client.createGraph(`list ${field('list')}`, { as });
  location.replace(`/?list=${list.id}`);
});
onSubmit('join', async () => {
  await (await user()).join(`${relay}#join=${invitation.get('chat')}`);
  location.replace(`/?list=${(await (await user()).join(location.href)).id}`);
});
onSubmit('recover', async field => {
  // A link that no longer works leaves a user without lists.
  if ((await me?.spaces())?.length === 0) await PrivateClient.erase(keys);
  me = undefined;
  await PrivateClient.recover(keys, relay, field('words'), options);
  setUnsaved(false);
  location.reload();
});
onSubmit('renew', renewWords);
onSubmit('unsaved', renewWords);
$('backup').addEventListener('submit', () => setUnsaved(false));
addEventListener('hashchange', () => location.reload());
addEventListener('online', () => notify(''));

async function start() {
  await init({ module_or_path: wasm });
  const client = await PrivateClient.exists(keys) ? await user() : undefined;
  $('unsaved').hidden = !client || !localStorage.getItem(unsaved);
  const lists = (await client?.spaces() ?? []).filter(space => space.name.startsWith('list '));
  $('lists').prepend(...lists.map(({ id, name }) => element('a', { href: `?list=${id}` }, name.slice(5))),
    element('a', { href: '?list=' }, '+ New list'));
  const id = new URLSearchParams(location.search).get('list') ?? lists.at(-1)?.id;
  const list = lists.find(one => one.id === id);
  if (client && list && !invitation.has('join')) return showList(client, await client.graph(list.id));
  $(invitation.has('join') ? 'create' : 'join').hidden = true;
  $('returning').hidden = !!(await client?.spaces())?.length;
  $('start').hidden = false;
}
start().catch(notify);
