// The names of members and spaces. A new name has no white space around it, but one in a log may.

/** What cannot be seen or looks like something else, and Greek or Cyrillic letters in a word that has Latin ones. */
const unclear = new RegExp(String.raw`^ | $| (?= )|(?<= ) |(?! )\p{Z}|[\u0300-\u036f]|[\ufe00-\ufe0f]`
  + String.raw`|[\p{Cf}\u115f\u1160\u2800\u3164\uffa0\u{e0000}-\u{e01ef}]`
  + String.raw`|(?<=[A-Za-z]\p{L}*)[\u0370-\u052f]|[\u0370-\u052f](?=\p{L}*[A-Za-z])`, 'u');

const escapable = new RegExp(String.raw`["\\]|${unclear.source}`, 'gu');

const escape = (text: string) => text === ' ' ? text : /["\\]/.test(text) ? `\\${text}`
  : text.replace(/[^]/g, unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

export const trimName = (name: string): string => name.replace(/^\p{White_Space}+/u, '')
  .replace(/(?<!\p{White_Space})\p{White_Space}+$/u, '');

/** The name itself, or a string of JSON that escapes whatever could be mistaken. */
export const formatName = (name: string): string =>
  name.startsWith('"') || unclear.test(name) ? `"${name.replace(escapable, escape)}"` : name;
