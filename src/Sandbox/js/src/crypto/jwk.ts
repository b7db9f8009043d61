// JSON Web Keys (RFC 7517).
import type { Bytes } from '../core/bytes';
import { toSequence } from '../core/idl';
import { dataError } from './primitives';

export const toBase64Url = (bytes: Bytes) => bytes.toBase64({ alphabet: 'base64url', omitPadding: true });

export function bytesOf(jwk: JsonWebKey, name: keyof JsonWebKey): Bytes {
  try {
    // Some identity providers publish plain Base64.
    return Uint8Array.fromBase64((jwk[name] as string).replaceAll('-', '+').replaceAll('_', '/'));
  } catch {
    throw dataError(`The JWK needs "${name}" in Base64url.`);
  }
}

export function requireMember(jwk: JsonWebKey, name: keyof JsonWebKey, ...allowed: (string | undefined)[]): void {
  if (!allowed.includes(jwk[name] as string)) {
    throw dataError(`The "${name}" of the JWK must be ${allowed[0]}, not ${jwk[name]}.`);
  }
}

/** A JWK can restrict its own use. */
export function requirePermitted(jwk: JsonWebKey, use: string, extractable: boolean, usages: KeyUsage[]): void {
  if (usages.length > 0) requireMember(jwk, 'use', use, undefined);
  if (extractable && jwk.ext !== undefined && !jwk.ext) throw dataError('The "ext" of the JWK forbids extraction.');
  if (jwk.key_ops === undefined) return;
  const permitted = toSequence(jwk.key_ops, 'key_ops');
  if (new Set(permitted).size < permitted.length || usages.some(usage => !permitted.includes(usage))) {
    throw dataError(`The "key_ops" of the JWK must have no duplicates, and include ${usages.join(', ')}.`);
  }
}
