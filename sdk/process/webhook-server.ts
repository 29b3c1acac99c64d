/** Serves an admission rule over HTTPS. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { createServer, type Server } from 'node:https';
import { BadRequestError, RequestEntityTooLargeError, StatusError } from '../../schemas/errors.js';
import { parseExactly } from '../../schemas/json/slow-json.js';
import type { RunningExtension } from '../runner/start-extension.js';

/** A review has an object's old and new state, each of at most 3 MiB. */
const BODY_BYTES_MAX = 7 * 1_024 * 1_024;
/** A review takes several times its size in memory, and a pod has 256 MiB by default. */
const ALL_BODIES_BYTES_MAX = 24 * 1_024 * 1_024;
const CONNECTIONS_MAX = 500;
const REQUEST_MS = 30_000;
/** Longer than the API server keeps an idle connection, which it could otherwise use just as this side closes it. */
const IDLE_MS = 120_000;

/** Reads the bodies of requests, within a limit for all that are in progress. */
class BodyReader {
  #bytes = 0;

  async use<T>(request: IncomingMessage, handle: (body: unknown) => Promise<T>): Promise<T> {
    const chunks: Buffer[] = [];
    let [bytes, heldBytes] = [0, 0];
    try {
      // It reads to the end, or the client would not see the response.
      for await (const chunk of request as AsyncIterable<Buffer>) {
        const isWhole = bytes === heldBytes;
        bytes += chunk.length;
        if (!isWhole || bytes > BODY_BYTES_MAX || this.#bytes + chunk.length > ALL_BODIES_BYTES_MAX) continue;
        chunks.push(chunk);
        heldBytes = bytes;
        this.#bytes += chunk.length;
      }
      if (bytes > BODY_BYTES_MAX) throw new RequestEntityTooLargeError(`limit is ${BODY_BYTES_MAX}`);
      if (bytes > heldBytes) throw new StatusError(429, 'TooManyRequests', 'too many large reviews are in progress');
      return await handle(parseBody(Buffer.concat(chunks.splice(0))));
    } finally {
      this.#bytes -= heldBytes;
    }
  }
}

function parseBody(body: Buffer): unknown {
  try {
    return parseExactly(body.toString());
  } catch {
    throw new BadRequestError('the body is not JSON');
  }
}

export async function serveWebhook(
  running: Pick<RunningExtension, 'review'>,
  tls: { readonly cert: string; readonly key: string },
  address: { readonly host?: string; readonly port: number },
): Promise<Server> {
  const bodies = new BodyReader();
  const server = createServer(
    { ...tls, requestTimeout: REQUEST_MS, keepAliveTimeout: IDLE_MS },
    (request, response) => {
      const send = (code: number, body: object) => {
        // With Retry-After, the API server repeats the call.
        if (code === 429) response.setHeader('retry-after', '1');
        if (!server.listening) response.setHeader('connection', 'close');
        response.writeHead(code, { 'content-type': 'application/json' }).end(JSON.stringify(body));
      };
      bodies
        .use(request, (body) => running.review(request.url!.split('?')[0]!, body))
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

/**
 * Serves until `unrouted`, and then resolves when the last review has been answered. Meanwhile it asks the API server
 * to close each connection, which would otherwise keep going to this pod after it has left its Service.
 */
export async function drainWebhook(server: Server, unrouted: Promise<void>): Promise<void> {
  server.prependListener('request', (_, response) => void response.setHeader('connection', 'close'));
  await unrouted;
  await once(server.close(), 'close');
}
