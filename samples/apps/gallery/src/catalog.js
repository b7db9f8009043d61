/** @import { Env, Handler } from './types.d.ts' */

// Users' text is passed as the value of a variable, and never becomes part of a query.
const INSERT = `
  PREFIX : <https://schema.org/>
  INSERT DATA {
    ?item :sha256 ?id ; :name ?title ; :encodingFormat ?type ; :contentSize ?size ; :uploadDate ?uploaded
  }`;

const SEARCH = `
  PREFIX : <https://schema.org/>
  SELECT ?id ?title ?type ?size {
    ?item :sha256 ?id ; :name ?title ; :encodingFormat ?type ; :contentSize ?size ; :uploadDate ?uploaded
    FILTER (CONTAINS(LCASE(?title), LCASE(?text)) && STRSTARTS(?type, ?kind))
  }
  ORDER BY DESC(?uploaded) ?id
  LIMIT 48`;

/**
 * A message can arrive twice. That does no harm, since a graph holds each statement once.
 * @param {Env} env
 * @param {Quil.BucketObject} object
 */
export function addToCatalog(env, object) {
  return env.CATALOG.update(INSERT, {
    item: new URL(`urn:gallery:${object.key}`),
    id: object.key,
    title: decodeURIComponent(object.customMetadata.title),
    type: object.httpMetadata.contentType ?? 'application/octet-stream',
    size: object.size,
    uploaded: object.uploaded,
  });
}

/** @type {Handler} */
export async function search(request, env) {
  const { text = '', kind = '' } = Object.fromEntries(new URL(request.url).searchParams);
  const { results } = await env.CATALOG.query(SEARCH, { text: text.trim(), kind });
  return Response.json(results.bindings.map(({ id, title, type, size }) =>
    ({ id: id.value, title: title.value, type: type.value, size: Number(size.value) })));
}
