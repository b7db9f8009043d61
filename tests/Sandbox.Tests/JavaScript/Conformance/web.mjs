// The options and edge cases of web APIs, for NodeComparisonTests. Each case gives a value or an error's name.
const url = 'http://app.example/';
const of = (...codes) => Uint8Array.of(...codes);
const codes = async body => [...new Uint8Array(await body.arrayBuffer())];
const pick = (value, ...names) => names.map(name => value[name]);
const after = (value, change) => (change(value), value);
const wait = ms => new Promise(resolve => setTimeout(resolve, ms));
const form = (...entries) => after(new FormData(), made => entries.forEach(entry => made.append(...entry)));

function heard(options, init, react = () => {}) {
  const [target, seen] = [new EventTarget(), []];
  target.addEventListener('a', event => { seen.push(1); react(event); }, options);
  target.addEventListener('a', { handleEvent: () => seen.push(2) });
  return [target.dispatchEvent(new Event('a', init)), target.dispatchEvent(new Event('a', init)), seen];
}

const SETTINGS = {
  cache: 'reload', credentials: 'omit', integrity: 'sha256-a', keepalive: true, mode: 'no-cors', redirect: 'error',
  referrer: url, referrerPolicy: 'origin', duplex: 'half',
};

const cases = [
  () => pick(new Request(url), ...Object.keys(SETTINGS)),
  () => pick(new Request(new Request(url, SETTINGS)).clone(), ...Object.keys(SETTINGS)),
  ...['cache', 'credentials', 'mode', 'redirect', 'referrerPolicy', 'duplex', 'signal']
    .map(name => () => new Request(url, { [name]: 'other' }).url),
  () => new Request(url, { cache: 'only-if-cached' }).url,
  () => new Request(url, 'POST').method,
  () => new Request(new Request(url, { signal: AbortSignal.abort() }), { signal: null }).signal.aborted,
  () => new Response('a', 404).status,
  () => new Response('a', { statusText: 'a\nb' }).status,
  () => pick(Response.json(1, { status: '201', statusText: 'b' }), 'status', 'statusText'),
  () => Response.json(1, { status: 204 }).status,
  () => new Response('\ufeffa\ud800').text(),
  () => codes(new Response('\ufeff\ud800')),
  () => new Response(of(0xef, 0xbb, 0xbf, 0xf0, 0x9f, 65, 0xed, 0xa0, 0x80)).text(),
  () => new Response(form(['a"\n', 'b\nc'], ['', '\0'])).formData().then(Array.from),
  () => new Response(form(['a', new File([], 'a\\b é.txt')])).formData().then(made => pick(made.get('a'), 'name', 'type')),

  ...[{ a: 'é' }, { a: 'b\0' }, { 'a\0b': 1 }, { 'a b': 1 }, { '': 1 }, { a: undefined, b: null, c: [1, 2] }, [['a']],
    [['a', 1, 2]], ['ab'], [new Set('ab')], 'a', { a: '\t b\r\n' }, [['a', ''], ['A', 'b']],
  ].map(init => () => [...new Headers(init)]),
  () => new Headers([['set-cookie', 'a'], ['Set-Cookie', 'b']]).getSetCookie(),
  () => after([], seen => new Headers({ b: 1, a: 2 }).forEach(function (value, name) { this.push(name, value); }, seen)),
  () => new Headers().get('a b'),
  () => [...after(new Headers([['a', 1], ['a', 2]]), headers => headers.set('A', 3))],
  () => [Headers, URL, URLSearchParams, TextDecoder, TextEncoder].map(Base => new class extends Base {
    get extended() { return true; }
  }(Base === URL ? url : undefined).extended),

  () => new URL('a', new URL(url)),
  () => after(new URL(url), made => { made.searchParams.set('a b', '~\0'); made.hash = 'c'; }),
  () => [...new URLSearchParams('a=%ff%41%&%00=%EF%BB%BF')],
  () => after(new URL(url), made => { made.href = 'no url'; }),

  ...['iso-8859-2', 'koi8-r', 'shift_jis', 'gbk', 'utf-16be', ' UTF8 ', 'unknown']
    .map(label => () => new TextDecoder(label).decode(of(0xb0, 0xc1))),
  () => new TextDecoder('utf-8', { fatal: true }).decode(of(0xff)),
  () => new TextDecoder('utf-8', { ignoreBOM: true }).decode(of(0xef, 0xbb, 0xbf)).length,
  () => after(new TextDecoder(), decoder => decoder.decode(of(0xe2, 0x82), { stream: true })).decode(of(0xac)),
  () => new TextDecoder().decode('text'),
  () => new TextEncoder().encodeInto('a€😀', new Uint8Array(6)),
  () => [null, undefined, 1].map(value => new TextEncoder().encode(value).length),
  () => pick(new TextDecoderStream('utf-16le', { fatal: true, ignoreBOM: true }), 'encoding', 'fatal', 'ignoreBOM'),
  () => [atob(' YQ '), btoa('é')], () => btoa('€'), () => atob('a'),

  () => new Blob(['a\r\nb'], { endings: 'native' }).text(),
  () => new Blob([], { endings: 'other' }).size,
  () => new Blob([], 'a/b').type,
  () => pick(new Blob(['abc'], { type: 'a/b' }).slice(-2, undefined, 'C/d'), 'size', 'type'),
  () => new File([]).name,
  () => pick(new File([], 'a', { lastModified: new Date(5) }), 'name', 'lastModified'),
  () => [...form(['a', 'b', 'c'])], () => [...form(['a'])], () => [...new FormData({ a: 1 })],
  () => [...after(form(['a', 1], ['b', 2], ['a', 3]), made => made.set('a', '\ud800'))],
  () => [...after(form(['a', 1], ['b', 2], ['c', 3]), made => made.forEach((_, name) => made.delete(name)))],
  () => pick(form(['a', new File([], 'b', { type: 'a/b', lastModified: 1 }), 'c']).get('a'), 'name', 'type', 'lastModified'),

  () => heard({ once: true }), () => heard({ signal: AbortSignal.abort() }),
  () => heard({}, { cancelable: true }, event => event.preventDefault()),
  () => heard({}, {}, event => event.preventDefault()),
  () => heard({}, {}, event => event.stopImmediatePropagation()),
  (controller = new AbortController()) => heard(controller, {}, () => controller.abort()),
  () => pick(new CustomEvent('a', { bubbles: 1, composed: 1, detail: 0 }), 'bubbles', 'composed', 'cancelable', 'detail'),
  () => pick(AbortSignal.any([AbortSignal.abort(null), AbortSignal.abort(1)]), 'aborted', 'reason'),
  () => pick(new DOMException('a', 'AbortError'), 'name', 'message', 'code'),
  async () => {
    const seen = [];
    for (const id of [1, 2, 3, 4, 5, 6].map(value => setTimeout(() => seen.push(value), '1')).slice(2, 4)) clearInterval(id);
    await wait(5);
    return seen;
  },

  ...[() => {}, Symbol(), new WeakMap(), Promise.resolve(), [].values()].map(value => () => structuredClone([value])),
  ...[/a/giy, Object(1n), Object('a'), new Date(NaN), new Set([1]), new RangeError('a'), new class A { b = 1; }(),
    // oxlint-disable-next-line no-sparse-arrays -- the holes are under test
    Object.assign([1, , 3, ,], { a: 1 }), JSON.parse('{"__proto__":1}'), { get a() { return 1; } }, BigInt64Array.of(1n),
  ].map(value => (copy = structuredClone(value)) => [copy.constructor.name, `${copy}`, Object.keys(copy), copy === value]),
  () => structuredClone(new Error('a', { cause: { b: 1 } })).cause,
  () => structuredClone(new Blob(['a'])).text(),
  () => pick(structuredClone(new ArrayBuffer(1, { maxByteLength: 4 })), 'resizable', 'maxByteLength'),
  (buffer = of(1, 2).buffer) => [structuredClone(buffer, { transfer: [buffer] }).byteLength, buffer.byteLength],
  () => {
    const { buffer } = of(1, 2, 3, 4), map = new Map();
    const [view, array, copy] = structuredClone([new DataView(buffer, 1, 2), new Uint16Array(buffer, 2), map.set(map, map)]);
    return [view.buffer === array.buffer, view.byteLength, array.byteOffset, copy.get(copy) === copy];
  },
];

export async function observe() {
  const lines = [];
  for (const [index, run] of cases.entries()) {
    const result = await (async () => JSON.stringify(await run()))().catch(error => error.name);
    lines.push(`${index} ${`${run}`.slice(0, 70)}: ${result}`);
  }
  return lines;
}
