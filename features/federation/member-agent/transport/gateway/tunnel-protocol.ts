/**
 * How two gateways talk: HTTP/2 over mutual TLS, with one stream for each TCP connection or UDP flow. Both certificates
 * are self-signed, and are trusted by the fingerprints that the hub has passed on.
 */
import { hash, X509Certificate } from 'node:crypto';
import type { Http2Stream, SessionOptions } from 'node:http2';
import type { Socket } from 'node:net';
import { makeCertificate } from '../../../../../gateway/access/certificate.js';
import type { Random } from '../../../../../runtime/process/random.js';
import type { GatewayKey, Target } from '../../services/service-gateway.js';

export const READY_PATH = '/v1/ready';
/** The client's address, for session affinity. */
export const CLIENT_HEADER = 'troupe-client';
const END_TRAILER = 'troupe-end';

export const tunnelLimits = {
  /** In each direction; one namespace gets half. With the window, this bounds the gateway's memory. */
  connectionsMax: 8_192,
  /** Limits one connection to 100 Mbit/s at a round trip of 20 ms. */
  streamWindowBytes: 256 * 1_024,
  sessionWindowBytes: 16 * 1_024 * 1_024,
  /** For a TLS handshake, a probe, and the connection to one endpoint. */
  attemptMs: 3_000,
  keepAliveMs: 30_000,
} as const;

/** The options of the connections to clients and to endpoints. */
export const tcpOptions = {
  allowHalfOpen: true,
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: tunnelLimits.keepAliveMs,
} as const;

export const sessionOptions: SessionOptions = {
  maxSessionMemory: (tunnelLimits.connectionsMax * tunnelLimits.streamWindowBytes) / 1e6,
  settings: { initialWindowSize: tunnelLimits.streamWindowBytes, enablePush: false },
};

export const fingerprintOf = (certificate: X509Certificate | undefined): string =>
  certificate ? hash('sha256', certificate.raw, 'base64url') : '';

/** A pinned certificate needs no period of validity, so a member's clock does not matter. */
export function newGatewayKey(random: Random): GatewayKey {
  const validity = { notBeforeMs: 0, notAfterMs: Date.UTC(9999, 11, 31) };
  const key = makeCertificate({ commonName: 'troupe-gateway', use: 'peer', serial: random.bytes(16), ...validity });
  return { ...key, fingerprint: fingerprintOf(new X509Certificate(key.certificatePem)) };
}

export const pathOf = ({ protocol, service, port, name }: Target): string =>
  `/v1/${protocol}/${service}/${port}/${name}`;

export function targetOf(path: string | undefined): Target | undefined {
  const [, protocol, service, port, name] = /^\/v1\/(TCP|UDP)\/([^/]+\/[^/]+)\/(\d+)\/([^/]*)$/.exec(path ?? '') ?? [];
  return protocol === undefined ? undefined : { protocol, service: service!, port: Number(port), name: name! };
}

/**
 * Either side may finish sending first. If one breaks off, the other is reset, so that truncation is noticed. Node.js
 * also ends a stream whose session is lost, so a trailer marks a real end. The stream must wait for trailers.
 */
export function splice(socket: Socket, stream: Http2Stream): void {
  let isComplete = false;
  const reset = () => void (socket.destroyed || socket.resetAndDestroy());
  socket.pipe(stream).pipe(socket, { end: false });
  socket.on('close', (hadError) => {
    if (hadError || !socket.readableEnded) stream.destroy(new Error('the connection was reset'));
  });
  stream.on(
    'wantTrailers',
    () => socket.readableEnded && !stream.closed && stream.sendTrailers({ [END_TRAILER]: '1' }),
  );
  stream.on('trailers', () => (isComplete = true));
  stream.on('end', () => (isComplete ? socket.end() : reset()));
  stream.on('close', () => (isComplete && stream.readableEnded && socket.readableEnded) || reset());
}
