/** @import { Handler } from './types.d.ts' */

// SVG and HTML are left out, because they can contain scripts.
const TYPES = ['image/png', 'image/jpeg', 'image/gif', 'image/webp', 'video/mp4', 'video/webm'];
const TITLE_LENGTH_MAX = 120;

/** @type {Handler} */
export async function upload(request, env) {
  const form = await request.formData().catch(() => null);
  const file = form?.get('file');
  if (!(file instanceof File) || file.size === 0 || !TYPES.includes(file.type)) {
    return new Response('Choose a PNG, JPEG, GIF, WebP, MP4 or WebM file.', { status: 415 });
  }
  const title = [...String(form?.get('title') || file.name)].slice(0, TITLE_LENGTH_MAX).join('');

  // The key is the content's hash and the first upload wins, so a repeated request changes nothing.
  const id = new Uint8Array(await crypto.subtle.digest('SHA-256', await file.arrayBuffer())).toHex();
  await env.MEDIA.put(id, file, {
    httpMetadata: { contentType: file.type, cacheControl: 'public, max-age=31536000, immutable' },
    customMetadata: { title: encodeURIComponent(title) },
    onlyIf: { etagDoesNotMatch: '*' },
  });
  await env.UPLOADS.send({ id });
  return Response.json({ id }, { status: 202 });
}

/** @type {Handler} */
export async function download(request, env, id) {
  let object;
  try {
    object = await env.MEDIA.get(id, { range: request.headers });
  } catch (error) {
    const { code } = /** @type {Quil.ServiceError} */ (error);
    if (code === 'InvalidRange') return new Response(null, { status: 416 });
    throw error;
  }
  if (!object) return new Response('There is no such item.', { status: 404 });

  const headers = new Headers({ etag: object.httpEtag, 'accept-ranges': 'bytes', 'x-content-type-options': 'nosniff' });
  object.writeHttpMetadata(headers);
  if (!request.headers.has('range')) return new Response(object.body, { headers });

  const { offset, length } = object.range;
  headers.set('content-range', `bytes ${offset}-${offset + length - 1}/${object.size}`);
  return new Response(object.body, { status: 206, headers });
}
