// Signed and encrypted tokens, for NodeComparisonTests.
import * as jose from 'jose';

const SIGNATURES = ['RS256', 'PS384', 'ES256', 'ES384', 'ES512', 'EdDSA'];
const SHARED = ['dir', 'A256KW', 'A256GCMKW', 'PBES2-HS512+A256KW'];
const shared = new Uint8Array(32).fill(7);
const encrypt = (alg, enc, key) => new jose.EncryptJWT({ sub: alg }).setProtectedHeader({ alg, enc }).encrypt(key);

async function signed(alg) {
  const { publicKey, privateKey } = await jose.generateKeyPair(alg);
  const token = await new jose.SignJWT({ sub: alg }).setProtectedHeader({ alg }).sign(privateKey);
  return { alg, token, pem: await jose.exportSPKI(publicKey), jwk: await jose.exportJWK(publicKey) };
}

async function sealed(alg, crv) {
  const { publicKey, privateKey } = await jose.generateKeyPair(alg, { crv, extractable: true });
  return { alg, token: await encrypt(alg, 'A256GCM', publicKey), pem: await jose.exportPKCS8(privateKey) };
}

export const produce = () => Promise.all([
  ...SIGNATURES.map(signed), sealed('RSA-OAEP-256'), sealed('ECDH-ES', 'X25519'), sealed('ECDH-ES+A128KW', 'P-521'),
  ...SHARED.map(async alg => ({ alg, token: await encrypt(alg, 'A128CBC-HS256', shared) })),
]);

export const observe = tokens => Promise.all(tokens.map(async ({ alg, token, pem, jwk }) => {
  if (!jwk) {
    const key = pem ? await jose.importPKCS8(pem, alg) : shared;
    return (await jose.jwtDecrypt(token, key, { keyManagementAlgorithms: [alg] })).payload.sub;
  }
  await jose.jwtVerify(token, await jose.importSPKI(pem, alg));
  return (await jose.jwtVerify(token, jose.createLocalJWKSet({ keys: [jwk] }))).payload.sub;
}));
