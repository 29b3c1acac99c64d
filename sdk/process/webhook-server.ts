/** Serves an admission rule over HTTPS. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { createServer, type Server } from 'node:https';
import { BadRequestError, RequestEntityTooLargeError, StatusError } from '../../schemas/errors.js';
import type { RunningExtension } from '../runner/start-extension.js';

/** A review has an object's old and new state, each of at most 3 MiB. */
const BODY_BYTES_MAX = 7 * 1_024 * 1_024;
const CONNECTIONS_MAX = 500;
const REQUEST_MS = 30_000;
/** Longer than the API server keeps an idle connection, which it could otherwise use just as this side closes it. */
const IDLE_MS = 120_000;

async function readJson(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>)
    if ((bytes += chunk.length) <= BODY_BYTES_MAX) chunks.push(chunk);
  if (bytes > BODY_BYTES_MAX) throw new RequestEntityTooLargeError(`limit is ${BODY_BYTES_MAX}`);
  try {
    return JSON.parse(Buffer.concat(chunks).toString());
  } catch {
    throw new BadRequestError('the body is not JSON');
  }
}

export async function serveWebhook(
  running: RunningExtension,
  tls: { readonly cert: string; readonly key: string },
  address: { readonly host?: string; readonly port: number },
): Promise<Server> {
  const server = createServer(
    { ...tls, requestTimeout: REQUEST_MS, keepAliveTimeout: IDLE_MS },
    (request, response) => {
      const send = (code: number, body: object) =>
        response.writeHead(code, { 'content-type': 'application/json' }).end(JSON.stringify(body));
      readJson(request)
        .then((body) => running.review(request.url!.split('?')[0]!, body))
        .then(
          (review) => send(200, review),
          (error: unknown) => (error instanceof StatusError ? send(error.code, error.toStatus()) : response.destroy()),
        );
    },
  );
  server.maxConnections = CONNECTIONS_MAX;
  await once(server.listen(address), 'listening');
  return server;
}
