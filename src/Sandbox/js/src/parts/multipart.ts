import { getMultipartBoundary, parseMultipart } from '@remix-run/multipart-parser';
import { isFirstRuntime } from '../core/runtime';

const unescapeName = (name: string) => name.replace(/%(0A|0D|22)/g, decodeURIComponent);

/** Browsers send a backslash as it is, but the parser takes it for an escape. Clients that escape write \\ or \". */
function literalName(disposition = '', parameter: string): string | undefined {
  if (isFirstRuntime || !disposition.includes('\\') || /\\[\\"]/.test(disposition)) return undefined;
  return new RegExp(`;\\s*${parameter}="([^"]*)"`).exec(disposition)?.[1];
}

export function parseForm(bytes: Uint8Array, contentType: string): FormData {
  const boundary = getMultipartBoundary(contentType);
  if (!boundary) throw new TypeError(`The Content-Type "${contentType}" has no boundary.`);
  const form = new FormData();
  try {
    // The body is already in memory, and the call's limits bound the work.
    const options = { boundary, maxFileSize: Infinity, maxTotalSize: Infinity, maxParts: Infinity };
    for (const field of parseMultipart(bytes, options)) {
      const { content, headers } = field;
      const name = literalName(headers['content-disposition'], 'name') ?? field.name;
      const filename = literalName(headers['content-disposition'], 'filename') ?? field.filename;
      if (name === undefined) throw new Error('A part has no name.');
      form.append(unescapeName(name), filename === undefined
        ? field.text
        : new File(content as BlobPart[], unescapeName(filename), { type: headers['content-type'] ?? 'text/plain' }));
    }
  } catch (cause) {
    throw new TypeError('The body is not valid multipart/form-data.', { cause });
  }
  return form;
}
