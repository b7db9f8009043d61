// Responds with one line for each use of a web API. Two runtimes must give the same lines.
const url = 'http://app.example/a?b=1';
const bytes = text => new TextEncoder().encode(text);
const hex = buffer => new Uint8Array(buffer).toHex();
const post = (body, headers = {}) => new Request(url, { method: 'post', body, headers });
const describe = async message => [message.status ?? message.method, [...message.headers], await message.text()];
const describeForm = form => Promise.all([...form].map(async ([name, value]) =>
  typeof value === 'string' ? [name, value] : [name, value.name, value.type, hex(await value.arrayBuffer())]));
const errorsOf = (...actions) => Promise.all(actions.map(action =>
  Promise.try(action).then(() => 'no error', error => error.name)));
const streamOf = (...chunks) => new ReadableStream({
  pull: controller => chunks.length > 0 ? controller.enqueue(chunks.shift()) : controller.close(),
});

const cases = {
  bodyTypes: () => Promise.all([
    'é\0😀', '', null, 7, bytes('abcd').subarray(1, 3), bytes('ab').buffer, new DataView(bytes('abc').buffer, 1),
    new Blob(['a'], { type: 'A/b' }), new URLSearchParams({ a: '1 &' }), streamOf(bytes('a'), bytes('b')),
  ].map(body => describe(new Response(body)))),
  staticResponses: () => Promise.all([
    Response.json({ a: 1 }), Response.json(null, { status: 201, headers: { 'Content-Type': 'a/b' } }),
    Response.redirect(url, 308),
  ].map(describe)),
  invalidArguments: () => errorsOf(
    () => new Response('', { status: 99 }), () => new Response('a', { status: 204 }), () => Response.redirect(url, 200),
    // oxlint-disable-next-line unicorn/no-invalid-fetch-options -- the error is under test
    () => new Request('/relative'), () => new Request(url, { body: 'a' }), () => new Request(url, { method: 'a b' }),
    () => new Headers({ a: 'b\nc' }), () => post('{').json(), () => post('a').formData(),
    () => post('a', { 'content-type': 'multipart/form-data; boundary=b' }).formData()),
  async bodyIsReadOnce() {
    const request = post('a');
    return [request.bodyUsed, await request.text(), request.bodyUsed,
      await errorsOf(() => request.text(), () => request.clone(), () => new Response(request.body))];
  },
  async clonesAreIndependent() {
    const originals = [post(bytes('abc')), new Response(streamOf(bytes('abc')), { status: 404 })];
    for (const original of originals) (await original.clone().bytes()).fill(0);
    return Promise.all(originals.map(describe));
  },
  copies: () => Promise.all([
    new Request(post('a', { x: '1' })), new Request(url, post('b')), new Request(post('c'), { method: 'PUT' }),
    new Response(new Response('d').body, new Response(null, { status: 202, headers: { x: '1' } })),
  ].map(describe)),
  async bodyIsAStream() {
    const response = new Response('abc');
    const { body } = response;
    const reader = body.getReader();
    return [body instanceof ReadableStream, body === response.body, body.locked, response.bodyUsed,
      hex((await reader.read()).value), response.bodyUsed, (await reader.read()).done];
  },
  teeAndIterate: () => Promise.all(post('ab').body.tee().map(branch => Array.fromAsync(branch, hex))),
  pipeBody: () => new Response(
    post('é').body.pipeThrough(new TextDecoderStream()).pipeThrough(new TextEncoderStream())).text(),
  splitCharacter: () =>
    Array.fromAsync(streamOf(Uint8Array.of(0xc3), Uint8Array.of(0xa9)).pipeThrough(new TextDecoderStream())),
  async blobs() {
    const file = new File(['é', bytes('bc'), new Blob(['d'])], 'f', { type: 'a/b', lastModified: 5 });
    return [file.size, file.name, file.lastModified, await file.slice(-3, -1).text(), file.slice(3, 1).size,
      await Array.fromAsync(file.stream(), hex), await file.text()];
  },
  async multipartRoundTrip() {
    const form = new FormData();
    for (const entry of [['a', '1'], ['ü', 'é\r\n--'], ['a', '2'], ['b', ''], ['ü', '3']]) form.append(...entry);
    form.set('a', '4');
    form.append('f', new Blob([Uint8Array.of(0, 255, 13, 10)], { type: 'image/png' }), 'Grüße; 100%.png');
    return describeForm(await post(form).formData());
  },
  emptyForm: () => post(new FormData()).formData().then(describeForm),
  urlEncodedForm: () => post(new URLSearchParams('a=1+2&a=%C3%A9&b')).formData().then(describeForm),
  searchParamsFollowTheUrl() {
    const target = new URL(url);
    const params = target.searchParams;
    params.append('a', 'x y');
    params.sort();
    const sorted = target.href;
    target.search = '?c=3';
    const replaced = [...params];
    params.delete('c');
    return [sorted, replaced, target.href, params === target.searchParams, params.get('c')];
  },
  searchParamsSources: () => [undefined, '?a=1', { a: 1 }, [['a', 1]], new Map([['a', 1]]), new URLSearchParams('a=1')]
    .map(init => String(new URLSearchParams(init))),
  searchParamsByValue() {
    const params = new URLSearchParams('a=1&a=2');
    params.delete('a', '1');
    return [String(params), params.has('a', '1'), params.has('a', '2'), params.size];
  },
  parseUrl: () => [URL.parse('a'), URL.parse(url), URL.parse('b', url)],
  headerSources: () => [undefined, { B: 1, a: ' x ' }, new Map([['a', 1]]), [['set-cookie', 'a'], ['Set-Cookie', 'b']]]
    .map(init => [...new Headers(new Headers(init).entries())]),
  classNames: () => [post(''), new Response(), new Blob(), new FormData(), new Headers(), new URLSearchParams()]
    .map(value => [value.constructor.name, Object.prototype.toString.call(value)]),
  async abort() {
    const controller = new AbortController();
    const signal = AbortSignal.any([controller.signal]);
    const seen = [];
    signal.addEventListener('abort', event => seen.push(event.type));
    controller.abort();
    controller.abort('again');
    const timeout = AbortSignal.timeout(1);
    // oxlint-disable-next-line unicorn/prefer-add-event-listener -- the property is under test
    await new Promise(resolve => { timeout.onabort = resolve; });
    return [seen, signal.reason.name, timeout.reason.name, signal instanceof EventTarget, post('').signal.aborted];
  },
  events() {
    const target = new EventTarget();
    const seen = [];
    target.addEventListener('a', event => seen.push(event.detail), { once: true });
    for (const detail of [1, 2]) target.dispatchEvent(new CustomEvent('a', { detail }));
    return seen;
  },
  timers: () => new Promise(resolve => {
    const seen = [];
    clearTimeout(setTimeout(() => seen.push('cleared')));
    setTimeout(value => seen.push(value), 0, 'timeout');
    queueMicrotask(() => seen.push('microtask'));
    const interval = setInterval(() => {
      if (seen.push('interval') < 4) return;
      clearInterval(interval);
      setTimeout(resolve, 10, seen);
    }, 2);
  }),
  digestOfView: () => crypto.subtle.digest('SHA-256', bytes('abcd').subarray(1, 3)).then(hex),
  clone: () => [...structuredClone(new Map([['a', { at: new Date(0), list: [1] }]]))],
};

export default {
  async fetch() {
    const lines = [];
    for (const [name, run] of Object.entries(cases)) {
      lines.push(`${name}: ${await Promise.try(run).then(JSON.stringify, error => `FAILED ${error}`)}`);
    }
    return new Response(lines.join('\n'));
  },
};
