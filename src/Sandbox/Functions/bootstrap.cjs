// Runs a Node.js handler as a client of Lambda's Runtime API.
'use strict';
const net = require('node:net');
const path = require('node:path');
const { pathToFileURL } = require('node:url');

/**
 * @typedef {Record<string, string>} Strings
 * @typedef {ReturnType<typeof createContext>} Context
 * @typedef {(error?: unknown, value?: unknown) => void} Callback
 * @typedef {(event: unknown, context: Context, callback: Callback) => Partial<PromiseLike<unknown>> | null} Handler
 * @typedef {Error & { code: string }} LoadError
 */

const API = '/2018-06-01/runtime';
const env = /** @type {Strings} */ ({ ...process.env });
const [host, port] = env.AWS_LAMBDA_RUNTIME_API.split(':');
const socket = net.connect({ host, port: Number(port), noDelay: true });

/**
 * Where an uncaught error is reported; undefined between invocations.
 * @type {string | undefined}
 */
let errorPath = 'init/error';
/** @type {(() => void) | undefined} */
let onIdle;
let isExiting = false;

const next = `GET ${API}/invocation/next HTTP/1.1\r\nHost: ${host}\r\n\r\n`;

/** @type {(target: string, body: string) => string} */
const post = (target, body) =>
  `POST ${API}/${target} HTTP/1.1\r\nHost: ${host}\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`;

/** @type {(name: string, message: string) => Error} */
const named = (name, message) => Object.assign(new Error(message), { name, stack: `${name}: ${message}` });

/** @param {unknown} error */
function describe(error) {
  try {
    return JSON.stringify(error instanceof Error
      ? { errorType: error.name, errorMessage: error.message, trace: String(error.stack).split('\n') }
      : { errorType: typeof error, errorMessage: String(error), trace: [] });
  } catch {
    return JSON.stringify({ errorType: typeof error, errorMessage: 'The error cannot be serialized.', trace: [] });
  }
}

/**
 * The process is in an unknown state, so it takes no further invocation.
 * @param {unknown} error
 */
function exitWith(error) {
  if (isExiting) return;
  isExiting = true;
  if (!errorPath) {
    console.error(error);
    process.exit(1);
  }
  // Exiting with unread responses would reset the connection, so the node closes it first.
  socket.ref().end(post(errorPath, describe(error)));
}

/** @param {string} file */
async function loadModule(file) {
  try {
    if (!file.endsWith('.mjs')) return require(file);
  } catch (thrown) {
    const error = /** @type {LoadError} */ (thrown);
    if (!['ERR_REQUIRE_ESM', 'ERR_REQUIRE_ASYNC_MODULE'].includes(error?.code)) throw error;
  }
  return import(pathToFileURL(file).href);
}

/**
 * @param {string} main
 * @returns {Promise<Handler>}
 */
async function loadHandler(main) {
  let exported;
  try {
    exported = await loadModule(path.join(env.LAMBDA_TASK_ROOT, main));
  } catch (thrown) {
    const error = /** @type {LoadError} */ (thrown);
    const name = thrown instanceof SyntaxError ? 'Runtime.UserCodeSyntaxError'
      : String(error?.code).endsWith('MODULE_NOT_FOUND') ? 'Runtime.ImportModuleError' : undefined;
    throw name ? Object.assign(named(name, String(error)), { stack: error.stack }) : error;
  }
  // What follows the file's name may be nested, as in index.routes.get.
  const names = path.basename(env['_HANDLER']).slice(path.parse(main).name.length + 1).split('.');
  const handler = [exported, exported?.default]
    .map(root => names.reduce((owner, name) => owner?.[name], root)).find(found => typeof found === 'function');
  if (!handler) throw named('Runtime.HandlerNotFound', `${env['_HANDLER']} is undefined or not exported`);
  return handler;
}

/** @param {Strings} headers */
function createContext(headers) {
  const deadline = Number(headers['Lambda-Runtime-Deadline-Ms']);
  return {
    callbackWaitsForEmptyEventLoop: true,
    functionName: env.AWS_LAMBDA_FUNCTION_NAME,
    functionVersion: env.AWS_LAMBDA_FUNCTION_VERSION,
    memoryLimitInMB: env.AWS_LAMBDA_FUNCTION_MEMORY_SIZE,
    logGroupName: env.AWS_LAMBDA_LOG_GROUP_NAME,
    logStreamName: env.AWS_LAMBDA_LOG_STREAM_NAME,
    invokedFunctionArn: headers['Lambda-Runtime-Invoked-Function-Arn'],
    awsRequestId: headers['Lambda-Runtime-Aws-Request-Id'],
    getRemainingTimeInMillis: () => Math.max(0, deadline - Date.now()),
  };
}

/**
 * Settles with the handler's promise, through its callback or context, or when the event loop is empty.
 * @param {Handler} handler
 * @param {string} body
 * @param {Context} context
 */
function call(handler, body, context) {
  return new Promise((succeed, fail) => {
    /** @type {{ value: unknown } | undefined} */
    let given;
    /** @type {Callback} */
    const done = (error, value) => error === undefined || error === null ? succeed(value) : fail(error);
    /** @type {Callback} */
    const callback = (error, value) => {
      if ((error !== undefined && error !== null) || !context.callbackWaitsForEmptyEventLoop) done(error, value);
      else given ??= { value };
    };
    /** @param {unknown} [value] */
    const finish = value => succeed(given ? given.value : value);
    const result = handler(JSON.parse(body), Object.assign(context, { succeed, fail, done }), callback);
    if (typeof result?.then === 'function') {
      result.then(finish, fail);
      // Success would delete a queued event that was never handled.
      onIdle = () => given ? finish() : fail(named('Runtime.NodeJsExit', "The handler's promise can never settle."));
    } else {
      onIdle = () => finish(result);
    }
  });
}

/**
 * @param {Handler} handler
 * @param {Strings} headers
 * @param {string} body
 */
async function invoke(handler, headers, body) {
  const context = createContext(headers);
  const target = `invocation/${context.awsRequestId}`;
  if ('Lambda-Runtime-Trace-Id' in headers) process.env['_X_AMZN_TRACE_ID'] = headers['Lambda-Runtime-Trace-Id'];
  /** @type {string} */
  let reply;
  errorPath = `${target}/error`;
  socket.unref();
  try {
    reply = post(`${target}/response`, JSON.stringify(await call(handler, body, context)) ?? 'null');
  } catch (error) {
    reply = post(errorPath, describe(error));
  }
  // Rejections that the handler left unhandled are raised first, and fail this invocation instead of the next.
  setImmediate(() => {
    if (isExiting) return;
    errorPath = onIdle = undefined;
    // Pipelining makes an invocation one write and one read.
    socket.ref().write(reply + next);
  });
}

/**
 * Returns a listener that splits the socket's data into responses. The node always sends Content-Length.
 * @param {(headers: Strings, body: string) => void} onResponse
 * @returns {(chunk: Buffer) => void}
 */
function responseParser(onResponse) {
  /** @type {Buffer[]} */
  let chunks = [];
  let received = 0, needed = 0;
  return chunk => {
    chunks.push(chunk);
    if ((received += chunk.length) < needed) return;
    let data = chunks.length === 1 ? chunk : Buffer.concat(chunks);
    for (let end; (end = data.indexOf('\r\n\r\n')) >= 0; needed = 0) {
      const headers = Object.fromEntries(data.toString('latin1', 0, end).split('\r\n').map(line => line.split(': ')));
      needed = end + 4 + Number(headers['Content-Length']);
      if (data.length < needed) break;
      onResponse(headers, data.toString('utf8', end + 4, needed));
      data = data.subarray(needed);
    }
    [chunks, received] = [data.length > 0 ? [data] : [], data.length];
  };
}

process.on('uncaughtException', exitWith);
process.on('unhandledRejection', reason => exitWith(named('Runtime.UnhandledPromiseRejection', String(reason))));
process.on('beforeExit', () => onIdle?.());
socket.on('close', () => process.exit(1)).resume();

loadHandler(/** @type {string} */ (process.argv.pop())).then(handler => {
  if (isExiting) return;
  errorPath = undefined;
  socket.on('data', responseParser((headers, body) => {
    if ('Lambda-Runtime-Aws-Request-Id' in headers) void invoke(handler, headers, body);
  }));
  socket.write(next);
}, exitWith);
