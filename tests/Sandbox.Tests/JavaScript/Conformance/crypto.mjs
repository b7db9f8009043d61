// crypto.subtle, for NodeComparisonTests.
const { subtle } = crypto;
const bytes = count => Uint8Array.from({ length: count }, (_, index) => index + 1);
const hex = data => Array.from(new Uint8Array(data), byte => byte.toString(16).padStart(2, '0')).join('');
const unhex = text => Uint8Array.from(text.match(/../g), pair => parseInt(pair, 16));
const secret = (length, algorithm, ...usages) => subtle.importKey('raw', bytes(length), algorithm, false, usages);

const HASHES = ['SHA-1', 'SHA-256', 'SHA-384', 'SHA-512'];
const RSA = { modulusLength: 1280, publicExponent: Uint8Array.of(1, 0, 1) };
const SIGN = [['verify'], ['sign']], AGREE = [[], ['deriveBits']];
const PAIRS = [
  ...HASHES.flatMap((hash, index) => [
    [{ name: 'RSASSA-PKCS1-v1_5', hash, ...RSA }, ...SIGN],
    [{ name: 'RSA-PSS', hash, ...RSA, saltLength: 7 * index }, ...SIGN],
    [{ name: 'RSA-OAEP', hash, ...RSA, label: bytes(index) }, ['encrypt'], ['decrypt']],
  ]),
  ...['P-256', 'P-384', 'P-521'].flatMap(namedCurve => [
    [{ name: 'ECDH', namedCurve }, ...AGREE], ...HASHES.map(hash => [{ name: 'ECDSA', namedCurve, hash }, ...SIGN]),
  ]),
  [{ name: 'Ed25519' }, ...SIGN], [{ name: 'Ed448' }, ...SIGN], [{ name: 'X25519' }, ...AGREE], [{ name: 'X448' }, ...AGREE],
];

async function exported(format, key) {
  const data = await subtle.exportKey(format, key);
  if (format !== 'jwk') return hex(data);
  // Versions of Node.js differ in the alg of such a key.
  return Object.fromEntries(Object.entries(data).filter(([name]) => name !== 'alg' || data.kty !== 'OKP').toSorted());
}

export const produce = () => Promise.all(PAIRS.map(async ([algorithm, publicUsages, [usage]]) => {
  const { publicKey, privateKey } = await subtle.generateKey(algorithm, true, [...publicUsages, usage]);
  const message = usage === 'sign' ? subtle.sign(algorithm, privateKey, bytes(9))
    : usage === 'decrypt' ? subtle.encrypt(algorithm, publicKey, bytes(9)) : bytes(1);
  const forms = [['spki', 'pkcs8'], ['jwk', 'jwk'], ...algorithm.modulusLength ? [] : [['raw', 'pkcs8']]];
  const keys = forms.map(async ([a, b]) => [[a, await exported(a, publicKey)], [b, await exported(b, privateKey)]]);
  return { message: hex(await message), keys: await Promise.all(keys) };
}));

async function usePair([algorithm, ...usages], stored, message) {
  const [publicKey, privateKey] = await Promise.all(stored.map(([format, data], index) =>
    subtle.importKey(format, format === 'jwk' ? data : unhex(data), algorithm, true, usages[index])));
  const altered = { ...algorithm, saltLength: 1, label: bytes(9), hash: 'SHA-256' };
  const uses = {
    sign: () => [[algorithm, 9], [algorithm, 8], [altered, 9]]
      .map(([params, length]) => subtle.verify(params, publicKey, message, bytes(length))),
    decrypt: () => [algorithm, altered].map(params => subtle.decrypt(params, privateKey, message).then(hex, e => e.name)),
    deriveBits: () => [null, 128].map(bits => subtle.deriveBits({ ...algorithm, public: publicKey }, privateKey, bits).then(hex)),
  };
  return Promise.all([...uses[usages[1]](), publicKey.algorithm, exported('spki', publicKey),
    exported('pkcs8', privateKey), exported('jwk', publicKey), exported('jwk', privateKey)]);
}

async function* secretCases() {
  for (const hash of HASHES) {
    yield [hash, subtle.digest(hash, new DataView(bytes(9).buffer, 2))];
    yield [`HMAC ${hash}`, subtle.sign('hmac', await secret(200, { name: 'HMAC', hash }, 'sign'), bytes(0))];
    for (const name of ['PBKDF2', 'HKDF']) {
      const params = { name, hash, salt: bytes(5), info: bytes(3), iterations: 3 };
      const key = await secret(8, name, 'deriveBits', 'deriveKey');
      for (const bits of [8, 1048, 7]) yield [`${name} ${hash} ${bits}`, subtle.deriveBits(params, key, bits)];
      const derived = await subtle.deriveKey(params, key, { name: 'HMAC', hash }, true, ['sign']);
      yield [`${name} ${hash} key`, subtle.exportKey('raw', derived)];
    }
  }
  const modes = [
    ...[32, 64, 96, 104, 128, 40].map(tagLength => ({ name: 'AES-GCM', iv: bytes(12), tagLength })),
    { name: 'AES-GCM', iv: bytes(20), additionalData: bytes(3) }, { name: 'AES-GCM', iv: bytes(12), additionalData: 'a' },
    ...[0, 1, 2, 9, 64, 128].map(length => ({ name: 'AES-CTR', counter: bytes(16).fill(255, 7), length })),
    { name: 'AES-CBC', iv: bytes(16) }, { name: 'AES-CBC', iv: bytes(12) }, { name: 'AES-CBC' }, { name: 'AES-KW' },
  ];
  const hmac = { name: 'HMAC', hash: 'SHA-1' };
  const inner = await subtle.importKey('raw', bytes(40), hmac, true, ['sign']);
  for (const [index, mode] of modes.entries()) {
    const key = await secret(16 + 8 * (index % 3), mode.name, 'wrapKey', 'unwrapKey');
    const wrapped = subtle.wrapKey('raw', inner, key, mode);
    const unwrap = async data => subtle.exportKey('raw', await subtle.unwrapKey('raw', data, key, mode, hmac, true, ['sign']));
    yield [`mode ${index}`, wrapped];
    yield [`mode ${index} back`, wrapped.then(unwrap)];
    yield [`mode ${index} cut`, wrapped.then(data => unwrap(data.slice(8)))];
  }
  yield ['wrong length', secret(8, { ...hmac, length: 32 }, 'sign')];
  yield ['wrong usage', subtle.verify('HMAC', inner, bytes(1), bytes(1))];
  yield ['not extractable', subtle.exportKey('raw', await secret(8, hmac, 'sign'))];
  yield ['cloned key', subtle.sign('HMAC', structuredClone(inner), bytes(1))];
  yield ['off the curve', subtle.importKey('raw', bytes(65).fill(4), { name: 'ECDH', namedCurve: 'P-256' }, true, [])];
}

export async function observe(produced) {
  const lines = [];
  for await (const [name, result] of secretCases()) lines.push(`${name}: ${await result.then(hex, error => error.name)}`);
  for (const [index, { message, keys }] of produced.entries()) {
    for (const stored of keys) lines.push(JSON.stringify(await usePair(PAIRS[index], stored, unhex(message))));
  }
  return lines;
}
