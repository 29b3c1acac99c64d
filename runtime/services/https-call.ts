/** One request that a process makes for itself: HTTPS, but where somebody has named a server by `http:`. */
import { once } from 'node:events';
import { type OutgoingHttpHeaders, request } from 'node:http';
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as tlsConnect, type ConnectionOptions } from 'node:tls';
import type { Bus } from '../../bus/bus.js';
import { connectTo, type Destination } from './destination.js';
import type { KeptConnections } from './kept-connections.js';

/** How both sides prove who they are. PEM; the machine's authorities where `ca` is absent. */
export type TlsIdentity = Pick<ConnectionOptions, 'ca' | 'cert' | 'key' | 'rejectUnauthorized'>;

export interface HttpsCall {
  readonly method: 'GET' | 'POST' | 'DELETE';
  /** As the configuration says, for people: `to` may be another address. Its host is the name that the server must prove. */
  readonly url: string;
  readonly to: Destination;
  /** Are tried in turn where `to` takes no connection. */
  readonly others?: readonly Destination[] | undefined;
  /** Without them the call has a connection of its own. With them it must be safe to repeat. */
  readonly kept?: KeptConnections;
  readonly tls: TlsIdentity;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: Uint8Array;
  /** From the first step to the last byte. */
  readonly timeoutMs: number;
  readonly answerBytesMax?: number;
}

export interface HttpsAnswer {
  readonly status: number;
  readonly body: Buffer;
}

/** The longest page of objects is much smaller. */
const ANSWER_BYTES_MAX = 64 * 1024 * 1024;

/** Nothing of an answer has come, so the call may be made once more. */
class UnansweredError extends Error {}

/** Rejects with an Error in Go's words, as users of Kubernetes know them. */
export async function httpsCall(bus: Pick<Bus, 'openStream'>, call: HttpsCall): Promise<HttpsAnswer> {
  const late = AbortSignal.timeout(call.timeoutMs);
  try {
    return await answerAt(call.to, call.others ?? [], { bus, call, late });
  } catch (error) {
    const verb = call.method[0] + call.method.slice(1).toLowerCase();
    throw new Error(`${verb} "${call.url}": ${wordsOf(error as Error)}`);
  }
}

interface Calling {
  readonly bus: Pick<Bus, 'openStream'>;
  readonly call: HttpsCall;
  readonly late: AbortSignal;
}

async function answerAt(to: Destination, others: readonly Destination[], calling: Calling): Promise<HttpsAnswer> {
  const { call, late } = calling;
  const key = JSON.stringify([to, new URL(call.url).origin, call.tls]);
  const idle = call.kept?.take(key);
  try {
    if (idle) return await answerOf(idle, key, call, late);
  } catch (error) {
    call.kept?.closeAll(key);
    // The server may have closed the connection just when the request was on its way.
    if (!(error instanceof UnansweredError)) throw error;
  }
  const [next, ...rest] = others;
  return opened(to, calling).then(
    (socket) => answerOf(socket, key, call, late),
    (error: unknown) => (next && !late.aborted ? answerAt(next, rest, calling) : Promise.reject(error)),
  );
}

/** Waits for the handshake too: on the way through a node's agent, that is when a pod's refusal comes. */
async function opened(to: Destination, { bus, call, late }: Calling): Promise<Duplex> {
  const { hostname, protocol } = new URL(call.url);
  const name = hostname.replace(/^\[|\]$/g, '');
  const servername = isIP(name) ? '' : name; // TLS knows no names that are addresses.
  const socket = await connectedBefore(late, connectTo(bus, to));
  socket.on('error', () => undefined); // TLS reports it.
  if (protocol === 'http:') return socket;
  // Whose name is an address is checked by that.
  const secured = tlsConnect({ socket, host: name, servername, ...call.tls });
  secured.on('error', () => undefined); // Between two calls nobody else listens.
  try {
    await once(secured, 'secureConnect', { signal: late });
    return secured;
  } catch (error) {
    secured.destroy();
    throw error;
  }
}

/** A connection that comes too late is closed. */
function connectedBefore(late: AbortSignal, connecting: Promise<Duplex>): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const giveUp = () => reject(late.reason as Error);
    late.addEventListener('abort', giveUp);
    connecting
      .finally(() => late.removeEventListener('abort', giveUp))
      .then((socket) => (late.aborted ? socket.destroy() : resolve(socket)), reject);
  });
}

function answerOf(socket: Duplex, key: string, call: HttpsCall, signal: AbortSignal): Promise<HttpsAnswer> {
  const { method, url, headers, body, kept, answerBytesMax = ANSWER_BYTES_MAX } = call;
  return new Promise((resolve, reject) => {
    const { host, pathname, search } = new URL(url);
    const length = body ? { 'content-length': body.length } : {};
    const sent = request({
      createConnection: () => socket,
      method,
      path: pathname + search,
      headers: { host, ...headers, ...length, ...(kept && { connection: 'keep-alive' }) },
      signal,
    });
    let isAnswered = false;
    // Node frees a connection after the answer, unless the server has said that it closes it.
    if (kept) socket.once('free', () => kept.keep(key, socket));
    sent.on('error', (error) => {
      socket.destroy();
      reject(isAnswered || signal.aborted ? error : new UnansweredError(wordsOf(error)));
    });
    sent.on('response', (response) => {
      isAnswered = true;
      const chunks: Buffer[] = [];
      let size = 0;
      response.on('data', (chunk: Buffer) => {
        size += chunk.length;
        if (size > answerBytesMax) sent.destroy(new Error(`the answer is longer than ${answerBytesMax} bytes`));
        else chunks.push(chunk);
      });
      response.on('error', reject);
      response.on('end', () => {
        if (!kept) socket.destroy();
        resolve({ status: response.statusCode ?? 0, body: Buffer.concat(chunks) });
      });
    });
    sent.end(body);
  });
}

const unknownAuthority = [
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
];

function wordsOf(error: Error & { code?: string; address?: string; port?: number }): string {
  const { code = '', address, port, name, message } = error;
  if (code === 'ECONNREFUSED') return `dial tcp ${address}:${port}: connect: connection refused`;
  if (name === 'TimeoutError' || name === 'AbortError') return 'context deadline exceeded';
  if (unknownAuthority.includes(code))
    return 'tls: failed to verify certificate: x509: certificate signed by unknown authority';
  return message;
}
