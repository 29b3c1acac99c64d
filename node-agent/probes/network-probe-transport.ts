/**
 * Runs probes over the machine's network. As in the kubelet, certificates are not verified. Unlike the probe logic,
 * this adapter uses real timers and sockets.
 */
import { request as requestHttp, type IncomingMessage } from 'node:http';
import { request as requestHttps } from 'node:https';
import { connect } from 'node:net';
import { checkHealth } from './grpc-health.js';
import { type HttpProbeRequest, NOT_TLS, type ProbeTransport } from './probe-transport.js';

const BODY_BYTES_MAX = 10_240;
const REDIRECTS_MAX = 10;

export class NetworkProbeTransport implements ProbeTransport {
  http(request: HttpProbeRequest): Promise<{ status: number; body: string }> {
    return follow(request, deadline(request.timeoutMs));
  }

  tcp(host: string, port: number, timeoutMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const socket = connect({ host, port });
      const end = (error?: Error) => {
        socket.destroy();
        if (error) reject(error);
        else resolve();
      };
      socket.once('connect', () => end());
      socket.once('error', (error) => end(dialError(host, port, error)));
      deadline(timeoutMs).addEventListener('abort', () =>
        end(new Error(`dial tcp ${authorityOf(host, port)}: i/o timeout`)),
      );
    });
  }

  async grpc(host: string, port: number, service: string, timeoutMs: number): Promise<string> {
    const authority = authorityOf(host, port);
    try {
      return await checkHealth(authority, service, timeoutMs, deadline(timeoutMs));
    } catch (error) {
      const { message, name } = error as Error;
      if (/^(error|timeout):/.test(message)) throw error;
      const reason =
        name === 'TimeoutError' ? 'context deadline exceeded' : dialError(host, port, error as Error).message;
      throw new Error(`timeout: failed to connect service "${authority}" within ${timeoutMs / 1_000}s: ${reason}`);
    }
  }
}

/**
 * Aborts one event loop turn after the timeout. A response that arrived while this process was stalled is read first,
 * so the stall does not fail the probe.
 */
function deadline(timeoutMs: number): AbortSignal {
  const controller = new AbortController();
  const abort = () => controller.abort(new DOMException('The operation timed out', 'TimeoutError'));
  setTimeout(() => setImmediate(abort), timeoutMs).unref();
  return controller.signal;
}

const authorityOf = (host: string, port: number): string => `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** Translates Node's socket errors into Go's messages. */
function dialError(host: string, port: number, error: Error): Error {
  const code = (error as NodeJS.ErrnoException).code;
  const messages: Record<string, string> = {
    ECONNREFUSED: 'connect: connection refused',
    EHOSTUNREACH: 'connect: no route to host',
    ENETUNREACH: 'connect: network is unreachable',
    ETIMEDOUT: 'connect: connection timed out',
  };
  if (code === 'ECONNRESET') return new Error('read: connection reset by peer');
  if (/wrong version number|packet length too long/.test(error.message)) return new Error(`http: ${NOT_TLS}`);
  const text = code === undefined ? undefined : messages[code];
  return new Error(text ? `dial tcp ${authorityOf(host, port)}: ${text}` : error.message);
}

const REDIRECTS: readonly number[] = [301, 302, 303, 307, 308];

/**
 * Follows redirects under a single deadline. `redirects` counts those followed so far. Rejects at the tenth, as Go
 * does.
 */
async function follow(
  request: HttpProbeRequest,
  signal: AbortSignal,
  redirects = 0,
): Promise<{ status: number; body: string }> {
  const answer = await send(request, signal);
  const location = answer.location;
  if (!REDIRECTS.includes(answer.status) || !location) return answer;
  const target = new URL(location, `${request.scheme}://${authorityOf(request.host, request.port)}${request.path}`);
  // A redirect to another host counts as a success, because the pod did respond.
  if (target.hostname.replace(/^\[|\]$/g, '') !== request.host) return answer;
  if (redirects + 1 >= REDIRECTS_MAX) throw new Error(`stopped after ${REDIRECTS_MAX} redirects`);
  const scheme = target.protocol === 'https:' ? 'https' : 'http';
  const port = Number(target.port) || (scheme === 'https' ? 443 : 80);
  return follow({ ...request, scheme, port, path: target.pathname + target.search }, signal, redirects + 1);
}

/** Groups header values by name, in order. Only the first Host value is kept. */
function headersOf({ headers }: HttpProbeRequest): Record<string, string[]> {
  const all: Record<string, string[]> = {};
  for (const [name, value] of headers) {
    const known = (all[name] ??= []);
    if (name !== 'Host' || known.length === 0) known.push(value);
  }
  return all;
}

function send(
  request: HttpProbeRequest,
  signal: AbortSignal,
): Promise<{ status: number; body: string; location: string | undefined }> {
  return new Promise((resolve, reject) => {
    const open = request.scheme === 'https' ? requestHttps : requestHttp;
    const options = {
      host: request.host,
      port: request.port,
      path: request.path,
      headers: headersOf(request),
      rejectUnauthorized: false,
      agent: false,
      // The kubelet accepts header lines that end in a bare LF, and Node only with this option.
      insecureHTTPParser: true,
      signal,
    };
    const fail = (error: Error) => {
      if (!signal.aborted) return reject(dialError(request.host, request.port, error));
      reject(new Error('context deadline exceeded (Client.Timeout exceeded while awaiting headers)'));
    };
    const outgoing = open(options, (incoming: IncomingMessage) => {
      let body = '';
      incoming.setEncoding('utf8');
      incoming.on('data', (text: string) => {
        if (body.length < BODY_BYTES_MAX) body += text;
        else incoming.destroy();
      });
      incoming.on('error', fail);
      incoming.on('close', () => {
        resolve({
          status: incoming.statusCode ?? 0,
          body: body.slice(0, BODY_BYTES_MAX),
          location: incoming.headers.location,
        });
      });
    });
    outgoing.on('error', fail);
    outgoing.end();
  });
}
