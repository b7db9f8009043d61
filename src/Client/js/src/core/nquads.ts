// Terms and statements in the shape of RDF/JS, and their text in N-Quads.
import { type Bytes, concat, fromUtf8, utf8 } from './bytes.js';
import { check, SpaceError } from './errors.js';

export interface NamedNode {
  readonly termType: 'NamedNode';
  readonly value: string;
}

export interface BlankNode {
  readonly termType: 'BlankNode';
  readonly value: string;
}

export interface Literal {
  readonly termType: 'Literal';
  readonly value: string;
  readonly language: string;
  readonly datatype: NamedNode;
}

export type Term = NamedNode | BlankNode | Literal;

export interface Statement {
  readonly subject: Term;
  readonly predicate: Term;
  readonly object: Term;
  /** Missing in the default graph. */
  readonly graph?: Term | undefined;
}

/** A statement, or a quad of any RDF/JS library. */
export interface Quad extends Omit<Statement, 'graph'> {
  readonly graph?: Term | { readonly termType: 'DefaultGraph' } | undefined;
}

/** The texts of a statement's terms, which are equal exactly if the terms are. The default graph's is empty. */
export type Line = readonly [subject: string, predicate: string, object: string, graph: string];

const lineBytesMax = 2 ** 20;
const xsd = 'http://www.w3.org/2001/XMLSchema#';
const langString = 'http://www.w3.org/1999/02/22-rdf-syntax-ns#langString';
const rdfType = '<http://www.w3.org/1999/02/22-rdf-syntax-ns#type>';
const escapes: Record<string, string> =
  { t: '\t', b: '\b', n: '\n', r: '\r', f: '\f', '"': '"', "'": "'", '\\': '\\' };

// No run of characters may be divisible between two of these patterns, or a refusal would take quadratic time.
const iriText = '<[^<>]*>';
const labelText = String.raw`[^ \t<>".]+(?:\.+[^ \t<>".]+)*(?![^ \t<>".])`;
const nodeText = `${iriText}|_:${labelText}`;
const languageText = '[a-zA-Z]+(?:-[a-zA-Z0-9]+)*';
const objectText = String.raw`${nodeText}|"[^]*"(?:@${languageText}|\^\^${iriText})?`;
const linePattern = new RegExp(
  String.raw`^[ \t]*(${nodeText})[ \t]*(${iriText})[ \t]*(${objectText})[ \t]*(?:(${nodeText})[ \t]*)?\.[ \t]*$`);
const labelStart = String.raw`\w:\u00c0-\u00d6\u00d8-\u00f6\u00f8-\u02ff\u0370-\u037d\u037f-\u1fff\u200c-\u200d`
  + String.raw`\u2070-\u218f\u2c00-\u2fef\u3001-\ud7ff\uf900-\ufdcf\ufdf0-\ufffd\u{10000}-\u{effff}`;
const labelPattern = new RegExp(
  String.raw`^[${labelStart}][\u0300-\u036f${labelStart}\u00b7\u203f\u2040.-]*(?<!\.)$`, 'u');
/** Most terms are valid and already spelled as `formatTerm` would. */
const plainIriText = '<[a-z]+:[!#-;=?-Z_a-z~]*>';
const plainPattern = new RegExp(String.raw`^(?:${plainIriText}|"[^"\\]*"(?:\^\^${plainIriText}(?<!#string>))?)$`);
const languagePattern = new RegExp(`^${languageText}$`);

export const iri = (value: string): NamedNode => ({ termType: 'NamedNode', value });

export const blank = (value: string = crypto.randomUUID()): BlankNode => ({ termType: 'BlankNode', value });

/** The second argument is a language or a datatype. By default, the value's own type decides. */
export function literal(value: string | number | bigint | boolean, kind?: string | NamedNode): Literal {
  check(['string', 'number', 'bigint', 'boolean'].includes(typeof value), 'invalid',
    'A literal needs a string, a number or a boolean. For a date, give its ISO text and the datatype xsd:dateTime.');
  const language = typeof kind === 'string' ? kind.toLowerCase() : '';
  const type = typeof value === 'bigint' || Number.isSafeInteger(value) ? 'integer'
    : typeof value === 'number' ? 'double' : typeof value;
  const datatype = typeof kind === 'object' ? kind : iri(language ? langString : xsd + type);
  const text = type === 'double' ? String(value).replace('Infinity', 'INF') : String(value);
  return { termType: 'Literal', value: text, language, datatype };
}

export const statement = (subject: Term, predicate: Term, object: Term, graph?: Term): Statement =>
  ({ subject, predicate, object, graph });

/** The term as N-Quads and SPARQL write it. A user's value must enter a query only in this way. */
export function formatTerm(term: Term): string {
  const { value } = term;
  check(value.isWellFormed(), 'invalid', 'A term has half of a surrogate pair. Split text between whole characters.');
  switch (term.termType) {
    case 'NamedNode':
      check(/^[a-z][a-z\d+.-]*:/i.test(value) && !/[^!-\u{10ffff}]|[<>"{}|^`\\]/u.test(value), 'invalid',
        'An IRI needs a scheme, and cannot have spaces or any of <>"{}|^`\\. Percent-encode them.');
      return `<${value}>`;
    case 'BlankNode':
      check(labelPattern.test(value), 'invalid', "A blank node's label must consist of letters, digits, _ and -.");
      return `_:${value}`;
    case 'Literal': {
      const quoted = `"${value.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`;
      check(!('direction' in term && term.direction), 'invalid', 'A literal cannot have a base direction.');
      if (!term.language && term.datatype.value === `${xsd}string`) return quoted;
      if (!term.language) return `${quoted}^^${formatTerm(term.datatype)}`;
      check(languagePattern.test(term.language), 'invalid', 'A language must be a tag such as en or de-CH.');
      return `${quoted}@${term.language.toLowerCase()}`;
    }
    default:
      throw new SpaceError('invalid', 'A term must be an IRI, a blank node or a literal.');
  }
}

function unescape(text: string): string {
  return text.replace(/\\(u[\da-fA-F]{4}|U[\da-fA-F]{8}|[^]?)|"/g, (_, code: string = '') => {
    const point = code.length > 1 ? parseInt(code.slice(1), 16) : Infinity;
    const character = point <= 0x10ffff ? String.fromCodePoint(point) : escapes[code];
    check(character !== undefined, 'invalid', 'A term has an invalid escape sequence or quotation mark.');
    return character;
  });
}

export function parseTerm(text: string): Term {
  if (text.startsWith('<')) return iri(unescape(text.slice(1, -1)));
  if (text.startsWith('_')) return blank(text.slice(2));
  const end = text.lastIndexOf('"');
  const [value, suffix] = [unescape(text.slice(1, end)), text.slice(end + 1)];
  return literal(value, suffix.startsWith('^') ? iri(unescape(suffix.slice(3, -1))) : suffix.slice(1));
}

export function toLine({ subject, predicate, object, graph }: Quad): Line {
  check(subject.termType !== 'Literal' && predicate.termType === 'NamedNode' && graph?.termType !== 'Literal',
    'invalid', 'Only the object of a statement can be a literal, and its predicate must be an IRI.');
  const name = !graph || graph.termType === 'DefaultGraph' ? '' : formatTerm(graph);
  return [formatTerm(subject), formatTerm(predicate), formatTerm(object), name];
}

/** Refuses what a reader must accept, but not every client could delete or load again. */
export function checkInsertable([subject, predicate, object, graph]: Line): void {
  check(!(predicate === rdfType ? object : predicate).startsWith('<urn:quilactors:os'), 'invalid',
    'Properties and classes that begin with urn:quilactors:os are reserved. Use your own.');
  check(![subject, object, graph].some(term => term.startsWith('_:') && term.includes(':', 2)), 'invalid',
    "A blank node's label must consist of letters, digits, _ and -.");
}

export const toStatement = ([subject, predicate, object, graph]: Line): Statement =>
  statement(parseTerm(subject), parseTerm(predicate), parseTerm(object), graph ? parseTerm(graph) : undefined);

export const formatLine = ([subject, predicate, object, graph]: Line): string =>
  `${subject} ${predicate} ${object} ${graph && `${graph} `}.\n`;

function parseLine(text: string): Line {
  const [, subject, predicate, object, graph = ''] = linePattern.exec(text) ?? [];
  check(subject && predicate && object && !text.includes('\r'), 'invalid',
    'It must have three or four terms, and end with a full stop.');
  return [respell(subject), respell(predicate), respell(object), graph && respell(graph)];
}

const respell = (term: string): string => plainPattern.test(term) ? term : formatTerm(parseTerm(term));

/** Parses statements as an entry has them, without comments, empty lines or carriage returns. */
export function parseLines(encoded: Bytes, max = Infinity): Line[] {
  const lines: Line[] = [];
  for (let start = 0; start < encoded.length;) {
    check(lines.length < max, 'too-large', `There are more than ${max} statements.`);
    try {
      const end = encoded.indexOf(10, start);
      check(end >= 0 && end - start < lineBytesMax, 'invalid', 'It must end with a line feed, within 1 MiB.');
      lines.push(parseLine(fromUtf8(encoded.subarray(start, end))));
      start = end + 1;
    } catch (cause) {
      if (!(cause instanceof SpaceError)) throw cause;
      throw new SpaceError('malformed', `Statement ${lines.length + 1} is not N-Quads. ${cause.message}`, { cause });
    }
  }
  return lines;
}

export function encodeLines(lines: Iterable<Line>): Bytes {
  return concat(Array.from(lines, line => {
    const encoded = utf8(formatLine(line));
    check(encoded.length <= lineBytesMax, 'too-large', 'A statement has more than 1 MiB. Split its text.');
    return encoded;
  }));
}
