/** The three ways in which API clients use connections. None of them repeats a request that may have been received. */
import { readFileSync } from 'node:fs';
import { type ClientHttp2Session, connect } from 'node:http2';
import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { createSecureContext, type SecureContext } from 'node:tls';
import { parse } from 'yaml';

/** A connection per request, as kubectl; persistent HTTP/1.1 connections, as Python; one HTTP/2 session, as client-go. */
export const transportNames = ['connections', 'keep-alive', 'http2'] as const;
export type TransportName = (typeof transportNames)[number];

export interface Call {
  readonly method: string;
  readonly path: string;
  readonly body?: string | undefined;
  readonly signal: AbortSignal;
}

export type Transport = (call: Call) => Promise<{ readonly status: number; readonly body: string }>;

const headers = { 'content-type': 'application/json' };

export function createTransport(name: TransportName, kubeconfig: string): Transport {
  const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8'));
  const bytes = (data: string) => Buffer.from(data, 'base64');
  const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
  const { 'client-certificate-data': cert, 'client-key-data': key } = users[0].user;
  const secureContext = createSecureContext({ ca: bytes(ca), cert: bytes(cert), key: bytes(key) });
  if (name === 'http2') return overHttp2(server, secureContext);
  const agent = new Agent({ keepAlive: name === 'keep-alive', maxCachedSessions: 0, secureContext });
  return ({ method, path, body, signal }) =>
    new Promise((resolve, reject) => {
      const sent = request(`${server}${path}`, { method, headers, agent, signal }, (response) =>
        resolve(text(response).then((received) => ({ status: response.statusCode!, body: received }))),
      );
      sent.on('error', reject).end(body);
    });
}

/**
 * A GOAWAY frame names the last stream that the server has accepted. Later ones crossed it on the wire and are sent on
 * a new connection, which is how HTTP/2 shuts down gracefully (RFC 9113, section 6.8) and what Go's transport does.
 */
function overHttp2(server: string, secureContext: SecureContext): Transport {
  let current: ClientHttp2Session | undefined;
  const lastAccepted = new WeakMap<ClientHttp2Session, number>();
  const open = () => {
    const session = connect(server, { secureContext });
    return session.on('error', () => {}).on('goaway', (_, last) => lastAccepted.set(session, last));
  };
  const send: Transport = async (call) => {
    if (!current || current.closed || current.destroyed) current = open();
    const session = current;
    const { method, path, body, signal } = call;
    const stream = session.request({ ':method': method, ':path': path, ...headers }, { signal });
    let status: number | undefined;
    stream.on('response', (received) => (status = received[':status'])).end(body);
    try {
      const received = await text(stream);
      if (status === undefined) throw new Error('the stream closed without a response');
      return { status, body: received };
    } catch (error) {
      const last = lastAccepted.get(session);
      if (last !== undefined && (stream.id ?? Number.POSITIVE_INFINITY) > last) return send(call);
      if (signal.aborted) session.destroy();
      throw error;
    }
  };
  return send;
}
