// The payload format 2.0 of Lambda's function URLs.
import { app } from '../app/app';
import { type Bytes, toText } from '../core/bytes';
import { BadAnswer } from '../core/errors';
import type { Output } from '../core/message';
import type { HttpEvent } from '../events/http';
import { accountOf, type CallContext, createLambdaContext, invoke } from './invoke';

interface HttpResult {
  statusCode?: number;
  headers?: Record<string, string>;
  cookies?: string[];
  body?: unknown;
  isBase64Encoded?: boolean;
}

function joinRepeated(pairs: Iterable<[string, string]>): Record<string, string> {
  const joined = new Map<string, string>();
  for (const [name, value] of pairs) joined.set(name, joined.has(name) ? `${joined.get(name)},${value}` : value);
  return Object.fromEntries(joined);
}

function encodeBody(body: Bytes, headers: Record<string, string>) {
  if (body.length === 0) return { isBase64Encoded: false };
  const isText = !headers['content-encoding']
    && /^text\/|^application\/([\w.-]+\+)?(json|xml|javascript)\b/i.test(headers['content-type'] ?? '');
  return { body: isText ? toText(body) : body.toBase64(), isBase64Encoded: !isText };
}

/** As in 12/Mar/2020:19:03:58 +0000. */
function toCommonLogTime(date: Date): string {
  const [, day, month, year, time] = date.toUTCString().split(' ');
  return `${day}/${month}/${year}:${time} +0000`;
}

function toPayload(event: HttpEvent, body: Bytes, context: CallContext) {
  const { hostname, pathname: path, search } = new URL(event.url);
  const headers = joinRepeated(event.headers.map(([name, value]) => [name.toLowerCase(), value]));
  // The node's own requests have no client, and the zone of an IPv6 address is not part of the format.
  const sourceIp = event.clientIp?.split('%')[0] ?? '127.0.0.1';
  return {
    version: '2.0', routeKey: '$default', rawPath: path, rawQueryString: search.slice(1), headers,
    cookies: headers.cookie?.split(/;\s*/),
    queryStringParameters: search ? joinRepeated(new URLSearchParams(search)) : undefined,
    requestContext: {
      routeKey: '$default', stage: '$default', apiId: app.name,
      time: toCommonLogTime(new Date()), timeEpoch: Date.now(),
      domainName: hostname, domainPrefix: hostname.split('.')[0],
      http: { method: event.method, path, protocol: 'HTTP/1.1', sourceIp, userAgent: headers['user-agent'] ?? '' },
      get accountId() { return accountOf(context); },
      get requestId() { return context.awsRequestId; },
    },
    ...encodeBody(body, headers),
  };
}

function toOutput({ statusCode, headers: given, cookies, body = '', isBase64Encoded }: HttpResult): Output {
  const status = Number(statusCode);
  if (!Number.isInteger(status)) throw new BadAnswer(`The statusCode "${statusCode}" is not an integer.`);
  const headers = new Headers(given ?? {});
  if (!headers.has('content-type')) headers.set('content-type', 'application/json');
  for (const cookie of cookies ?? []) headers.append('set-cookie', cookie);
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  return { head: { status, headers: [...headers] }, body: isBase64Encoded ? Uint8Array.fromBase64(text) : text };
}

export async function serveLambdaHttp(event: HttpEvent, body: Bytes): Promise<Output> {
  const context = createLambdaContext();
  const result = await invoke(toPayload(event, body, context), context) as HttpResult | undefined;
  return toOutput(result?.statusCode === undefined
    ? { statusCode: 200, body: result ?? null }
    : { ...result, body: result.body ?? '' });
}
