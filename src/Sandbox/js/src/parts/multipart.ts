import { getMultipartBoundary, parseMultipart } from '@remix-run/multipart-parser';

const unescapeName = (name: string) => name.replace(/%(0A|0D|22)/g, decodeURIComponent);

export function parseForm(bytes: Uint8Array, contentType: string): FormData {
  const boundary = getMultipartBoundary(contentType);
  if (!boundary) throw new TypeError(`The Content-Type "${contentType}" has no boundary.`);
  const form = new FormData();
  try {
    // The body is already in memory, and the call's limits bound the work.
    const options = { boundary, maxFileSize: Infinity, maxTotalSize: Infinity, maxParts: Infinity };
    for (const field of parseMultipart(bytes, options)) {
      const { name, filename, content, headers } = field;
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
