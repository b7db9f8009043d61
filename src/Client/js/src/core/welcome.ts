// Welcomes, and the links and recovery words that open them.
import { entropyToMnemonic, mnemonicToEntropy, validateMnemonic } from '@scure/bip39';
import { wordlist } from '@scure/bip39/wordlists/english.js';
import sodium from 'libsodium-wrappers';
import { type Bytes, utf8, zeros } from './bytes.js';
import { derive, encapsulate, pad, type Random, seedOf, unpad, unwrap, wrap } from './crypto.js';
import { check, ignore } from './errors.js';
import { memberOf } from './members.js';
import { decodeState, encodeState, isSettled, type OpenState, type State } from './state.js';

export const invitationEpochsMax = 4000;

export interface Ticket {
  readonly purpose: 'join' | 'device' | 'words';
  readonly secret: Bytes;
}

export const welcomeName = ({ secret, purpose }: Ticket): Promise<Bytes> =>
  derive(secret, utf8(purpose), 'welcome-name');

const welcomeKey = ({ secret, purpose }: Ticket): Promise<Bytes> => derive(secret, utf8(purpose), 'welcome-key');

export const sealWelcome = async (ticket: Ticket, state: State, random: Random): Promise<Bytes> =>
  wrap(await welcomeKey(ticket), pad(encodeState(state)), await welcomeName(ticket), random);

/** The inviter may be dishonest, so this checks what the log will not. */
export async function openWelcome(ticket: Ticket, box: Bytes): Promise<State> {
  const encoded = unpad(unwrap(await welcomeKey(ticket), box, await welcomeName(ticket)));
  const state = decodeState(encoded);
  const refusal = 'The invitation is not one that an honest inviter makes. Ask for another.';
  check(encoded.length < 191 * 1024 && state.seeds.length === 1 && state.self > 0, 'refused', refusal);
  if (!state.cursor) return state;

  check(isSettled(state) && state.group.settings.forgetful && state.cursor.epochs <= state.cursor.next
    && state.group.members.some(member => member.standing === 'active'), 'refused', refusal);
  const { standing, keys } = memberOf(state.group, state.self);
  check(standing === 'invited' && await seedOf(keys, state.seeds).catch(ignore('missing-seed')), 'refused', refusal);
  for (const member of state.group.members) encapsulate(member.keys.kem, zeros);
  return state;
}

/** The state of a new member, from that of its inviter just after the entry that added it. */
export function stateOfNewcomer({ id, secrets, cursor, group }: OpenState, seed: Bytes): State {
  const start = { id, self: cursor.next - 1, anchor: cursor.transcript, seeds: [seed], secrets };
  return group.settings.forgetful ? { ...start, cursor, group } : start;
}

export function formatLink({ purpose, secret }: Ticket, relay: string, page?: string): string {
  const fragment = `#${purpose}=${sodium.to_base64(secret, sodium.base64_variants.URLSAFE_NO_PADDING)}`;
  if (page === undefined) return relay + fragment;
  // The last field shows where the relay's URL ends, which a line break does not.
  return `${page.split('#')[0]}${fragment}&relay=${encodeURIComponent(relay)}&v=1`;
}

/** A single line break, with the quotation marks of a mail. */
const lineBreak = /[^\S\n]*\n(?:[^\S\n]|>)*(?![\s>])/g;

const linkPattern = new RegExp(
  String.raw`([Hh]ttps?://(?:(?!https?://)[^\s#])*)#(join|device)=([\w-]{42}[AEIMQUYcgkosw048])`
  + String.raw`(?:&(?!relay=)\w+=[\w-]*)*(?:&(relay=(?:%[\dA-Fa-f]{2}|[a-z\d.:/_~-])+)(&)?|(?!&))`);

function findLink(text: string, mustEnd = false): Ticket & { relay: string } | undefined {
  const [, page = '', purpose, secret = '', field, end] = linkPattern.exec(text) ?? [];
  if (mustEnd && field && !end) return undefined;
  const relay = new URLSearchParams(field).get('relay')?.replace(/\.+$/, '') ?? page;
  if (!URL.canParse(relay) || new URL(relay).pathname === '/') return undefined;
  return {
    purpose: purpose === 'device' ? 'device' : 'join',
    secret: sodium.from_base64(secret, sodium.base64_variants.URLSAFE_NO_PADDING),
    relay,
  };
}

/** Finds a link in a text, also if a mail program has wrapped it. Errors never quote the link, which is a secret. */
export function parseLink(pasted: string): Ticket & { relay: string } {
  const text = pasted.replaceAll('&amp;', '&');
  const joined = text.replace(lineBreak, '');
  // The relay's URL has no fixed length, so a space ends it.
  const link = findLink(joined, true) ?? findLink(text) ?? findLink(joined)
    ?? findLink(joined.replace(/\s(?<!&relay=\S+\s)/g, ''));
  check(link, 'invalid', 'The link is incomplete. Copy all of it, including the part after the # sign.');
  return link;
}

export const formatWords = (secret: Bytes): string => entropyToMnemonic(secret, wordlist);

/** A caption such as "My words:", a comment line, or the line of a wallet's address. */
const caption = /^(?:address\W+)?quil1\w{58,}|^[^\n:]*\p{L}[^\p{L}\d\n:]*:|^#+ *\p{L}.*/gmu;

/** A word, and the number before it on the same line. */
const token = /(?:(?<!\d)(\d{1,2})[^\p{L}\d\n]{0,16})?(\p{L}+)/gu;

/** Words that are numbered 1 to 24 are sorted by their numbers, because they may have been written in columns. */
function splitWords(typed: string): string[] {
  const text = typed.normalize('NFKC').toLowerCase().replaceAll('\0', '').replace(/\p{Cf}/gu, '')
    .replace(/\r\n|[\r\f\u0085\u2028\u2029]/g, '\n').replace(caption, '');
  const tokens = Array.from(text.matchAll(token), ([, number = 0, word = '']) => ({ number: Number(number), word }));
  const numbered = tokens.filter(({ number }) => number > 0).toSorted((a, b) => a.number - b.number);
  const isNumbered = numbered.length === 24 && numbered.every(({ number }, index) => number === index + 1);
  return (isNumbered ? numbered : tokens).map(({ word }) => word);
}

/** Accepts any case, numbering and punctuation, and the first four letters of a word. Errors never quote a word. */
export function parseWords(typed: string): Ticket {
  check(typed.length <= 16_384, 'invalid', 'This text is far too long for 24 recovery words.');
  const words = splitWords(typed)
    .map(start => wordlist.find(word => word === start || (start.length >= 4 && word.startsWith(start))) ?? start);
  check(words.length === 24, 'invalid', `There must be 24 recovery words, but there are ${words.length}.`);
  const unknown = words.findIndex(word => !wordlist.includes(word));
  check(unknown < 0, 'invalid', `Word ${unknown + 1} is not a recovery word. Check its spelling.`);
  check(validateMnemonic(words.join(' '), wordlist), 'invalid', 'A recovery word is wrong, or in the wrong place.');
  return { purpose: 'words', secret: mnemonicToEntropy(words.join(' '), wordlist) };
}
