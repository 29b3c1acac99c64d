/** A member's HTTPS requests to its hub. Nothing secret is sent before the hub has been verified. */
import { type IncomingMessage, request } from 'node:http';
import { checkServerIdentity, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { createKeyProof } from '../../../../bus/key-proof.js';
import { dialTls } from '../../../../bus/dial/dial.js';
import { endpointOf, type ProxyVariables } from '../../../../bus/dial/proxy.js';
import { certificatesIn } from '../../../../schemas/custom/ca-bundle.js';
import {
  hubPaths,
  MEMBER_PROTOCOL,
  type MemberJoinRequest,
  type MemberJoinResult,
  type Membership,
} from '../../../../schemas/federation/membership.js';
import { hashCaKey } from '../../../../schemas/fleet/join-token.js';
import { readStatusError } from '../../../../client/transport/read-response.js';

/** Every certificate of the API has this name, whichever address or load balancer a member reaches it through. */
const SERVER_NAME = 'kubernetes.default.svc';
const TIMEOUT_MS = 45_000;
const RESPONSE_CHARS_MAX = 64 * 1_024;

export interface HubRoute {
  /** `HOST:PORT`. */
  readonly place: string;
  readonly proxy: ProxyVariables | undefined;
  readonly signal?: AbortSignal;
  readonly timeoutMs?: number;
}

interface HubRequest {
  readonly tls: ConnectionOptions;
  readonly path: string;
  readonly body?: string;
  /** Makes it an Upgrade request with a proof of this key. */
  readonly seed?: string;
}

interface HubResponse {
  readonly socket: TLSSocket;
  readonly response: IncomingMessage;
  readonly head: Buffer;
}

const trusting = (ca: string): ConnectionOptions => ({
  ca,
  checkServerIdentity: (_, certificate) => checkServerIdentity(SERVER_NAME, certificate),
});

/** Throws StatusError for an error response. */
async function send(
  { place, proxy, signal: stopping, timeoutMs = TIMEOUT_MS }: HubRoute,
  { tls, path, body, seed }: HubRequest,
): Promise<HubResponse> {
  const timeout = AbortSignal.timeout(Math.ceil(timeoutMs));
  const signal = stopping ? AbortSignal.any([stopping, timeout]) : timeout;
  const socket = await dialTls(endpointOf(new URL(`https://${place}`)), { tls, proxy, signal });
  const giveUp = () => socket.destroy(new Error('request timed out'));
  timeout.addEventListener('abort', giveUp);
  const upgrade = seed && {
    connection: 'Upgrade',
    upgrade: MEMBER_PROTOCOL,
    authorization: createKeyProof(seed, socket),
  };
  const headers = { host: place, 'user-agent': 'troupe-federation', ...upgrade };
  const result = await new Promise<HubResponse>((resolve, reject) => {
    request({ method: body ? 'POST' : 'GET', path, headers, createConnection: () => socket })
      .on('response', (response) => resolve({ socket, response, head: Buffer.alloc(0) }))
      .on('upgrade', (response, _, head) => {
        timeout.removeEventListener('abort', giveUp);
        resolve({ socket, response, head });
      })
      .on('error', reject)
      .end(body);
  });
  if (result.response.statusCode === (seed ? 101 : 200)) return result;
  socket.on('data', () => socket.bytesRead > 2 * RESPONSE_CHARS_MAX && socket.destroy());
  throw await readStatusError(result.response).finally(() => socket.destroy());
}

async function readText(sending: Promise<HubResponse>): Promise<string> {
  const { response, socket } = await sending;
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) if ((text += chunk).length > RESPONSE_CHARS_MAX) break;
  socket.destroy();
  return text;
}

/** Returns the hub's CAs. Anyone can serve a copy of them, so a second request verifies the hub by the token's one. */
export async function fetchHubCa(route: HubRoute, authority: string): Promise<string> {
  const claimed = await readText(send(route, { tls: { rejectUnauthorized: false }, path: hubPaths.ca }));
  const ca = certificatesIn(claimed).find((pem) => hashCaKey(pem) === authority);
  if (!ca) throw new Error('it is another cluster, or the connection is being intercepted');
  return readText(send(route, { tls: trusting(ca), path: hubPaths.ca }));
}

export async function requestMembership(
  route: HubRoute,
  caPem: string,
  wanted: MemberJoinRequest,
): Promise<MemberJoinResult> {
  const body = JSON.stringify(wanted);
  return JSON.parse(
    await readText(send(route, { tls: trusting(caPem), path: hubPaths.join, body })),
  ) as MemberJoinResult;
}

export const connectToHub = (route: HubRoute, { name, seed, caPem }: Membership): Promise<HubResponse> =>
  send(route, { tls: trusting(caPem), path: hubPaths.connect(name), seed });

export async function requestLeave(route: HubRoute, { name, seed, caPem }: Membership): Promise<void> {
  (await send(route, { tls: trusting(caPem), path: hubPaths.leave(name), seed })).socket.destroy();
}
