/** A small round-robin HTTP proxy in front of the demo's ready pods. It works without Service routing. */
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Session } from '../../../client/session.js';
import type { ReadyPod, ReadyPods } from './ready-pods.js';

const podPort = 8080;
/** Near the dashboard's, and away from the ports that applications publish. */
const firstPort = 6580;
const portsTried = 20;
const answerDeadlineMs = 5_000;
const connectionsMax = 200;

/** Responds on behalf of a pod whose address cannot be reached. */
export type Responder = (pod: ReadyPod, request: IncomingMessage, response: ServerResponse) => void;

/** Listens on 127.0.0.1 until `signal` is aborted, and resolves with the URL. Does not keep the process alive. */
export async function startForwarder(pods: ReadyPods, signal: AbortSignal, respond?: Responder): Promise<string> {
  const server = http.createServer((request, response) => answer(pods.roundRobin(), request, response, respond));
  server.maxConnections = connectionsMax;
  for (let port = firstPort; ; port++) {
    try {
      await listen(server, port < firstPort + portsTried ? port : 0);
      server.unref();
      signal.addEventListener('abort', () => server.close().closeAllConnections());
      return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
    }
  }
}

/** Falls back to the next pod if one does not respond, since it may have just been deleted. */
function answer(
  pods: readonly ReadyPod[],
  request: IncomingMessage,
  response: ServerResponse,
  respond?: Responder,
): void {
  const [pod, ...others] = pods;
  if (!pod)
    return void response
      .writeHead(503, { 'content-type': 'text/plain', 'retry-after': '1' })
      .end('No hello pod is ready.\n');
  if (respond) return respond(pod, request, response);
  if (request.method !== 'GET' && request.method !== 'HEAD')
    return void response.writeHead(405, { allow: 'GET, HEAD' }).end();
  const options = {
    host: pod.ip,
    port: podPort,
    path: request.url,
    method: request.method,
    timeout: answerDeadlineMs,
    agent: false as const,
  };
  const onward = http.request(options, (found) => {
    const { connection: _connection, 'transfer-encoding': _encoding, ...headers } = found.headers;
    response.writeHead(found.statusCode ?? 502, { ...headers, 'x-pod': pod.name });
    found.pipe(response);
    found.on('error', () => response.destroy());
  });
  onward.on('timeout', () => onward.destroy(new Error('timeout')));
  onward.on('error', () => {
    if (response.headersSent) response.destroy();
    else answer(others, request, response);
  });
  onward.end();
}

/** Reaches the pod through the API's proxy. */
export const proxyResponder =
  ({ client }: Session): Responder =>
  ({ name }, { method, url = '/' }, response) => {
    if (method !== 'GET' && method !== 'HEAD') return void response.writeHead(405, { allow: 'GET, HEAD' }).end();
    // The request has the administrator's credentials, so no path may lead out of the pod's proxy.
    if (!/^(\/[\w-]*)+$/.test(url)) return void response.writeHead(404).end();
    const where = `/api/v1/namespaces/default/pods/${name}:${podPort}/proxy${url}`;
    client.open(method, where, { accept: '*/*' }, answerDeadlineMs).then(
      (found) => {
        const type = found.headers['content-type'] ?? 'text/plain';
        found.pipe(response.writeHead(200, { 'content-type': type, 'cache-control': 'no-store', 'x-pod': name }));
        found.on('error', () => response.destroy());
      },
      (error: Error) => response.writeHead(502, { 'content-type': 'text/plain' }).end(`${error.message}\n`),
    );
  };

function listen(server: http.Server, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, '127.0.0.1', () => {
      server.off('error', reject);
      resolve();
    });
  });
}
