/** Sends one HTTPS request to a join server, on a connection of its own. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http';
import type { TLSSocket } from 'node:tls';
import { dialTls } from '../../bus/dial/dial.js';
import { endpointOf, type ProxyVariables } from '../../bus/dial/proxy.js';

/** For a request on a new connection, at a round trip of three seconds with a proxy and lost packets. */
export const SLOW_LINK_TIMEOUT_MS = 45_000;

export interface RequestOptions {
  /**
   * `ca` verifies the server as usual. `keyOf` verifies it by that CA's public key only, because the certificate may
   * have expired while this machine was off. `none` is for the request that fetches the CA.
   */
  readonly trust: { readonly ca: string } | { readonly keyOf: string } | 'none';
  readonly method?: string;
  readonly headers?: OutgoingHttpHeaders;
  /** Returns the Authorization header, once the server has been verified. */
  readonly authorize?: (socket: TLSSocket) => string;
  readonly body?: string | undefined;
  readonly proxy?: ProxyVariables | undefined;
  readonly tcpTimeoutMs?: number;
  /** Also aborts the reading of the response. */
  readonly signal: AbortSignal;
}

export const untrustedServerError = (address: string): Error =>
  new Error(
    `failed to verify ${address}: it belongs to another cluster, or the connection is being intercepted. No secret was sent`,
  );

/** `address` is `HOST:PORT`. Resolves with the response's headers, and rejects with one line. */
export async function openRequest(address: string, path: string, options: RequestOptions): Promise<IncomingMessage> {
  const { trust, method = 'GET', headers, authorize, body, signal } = options;
  const tls = trust !== 'none' && 'ca' in trust ? trust : { rejectUnauthorized: false };
  const key = trust !== 'none' && 'keyOf' in trust ? new X509Certificate(trust.keyOf).publicKey : undefined;
  const socket = await dialTls(endpointOf(new URL(`https://${address}`)), { ...options, tls });
  try {
    if (key && socket.getPeerX509Certificate()?.verify(key) !== true) throw untrustedServerError(address);
    const createConnection = () => socket;
    const all = { ...headers, host: address, ...(authorize && { authorization: authorize(socket) }) };
    const sent = request({ method, path, headers: all, signal, createConnection });
    sent.on('error', () => {}).end(body); // Once there is a response, its reader sees the error.
    return (await once(sent, 'response'))[0];
  } catch (error) {
    socket.destroy();
    throw signal.aborted ? new Error('request timed out') : error;
  }
}
