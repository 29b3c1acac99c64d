/**
 * Client of a control-plane node's join server. It verifies the server against the CA hash in the token before it sends
 * the secret.
 */
import { X509Certificate } from 'node:crypto';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { TLSSocket } from 'node:tls';
import type { JoinToken } from '../../schemas/fleet/join-token.js';
import { hashCaKey } from '../state/fleet-ca.js';
import type { FleetFacts, JoinResult, JoinRequest } from './join-messages.js';
import { describeExpiry } from './token-rules.js';

const deadlineMs = 10_000;
/** A join request waits until all servers accept the new machine. */
const joinDeadlineMs = 60_000;
const clockOffMaxMs = 5 * 60_000;

interface JoinResponse {
  readonly code: number;
  readonly body: string;
  readonly timeMs: number;
  /** The source address of the request. */
  readonly localAddress: string;
  /** The server's certificate. */
  readonly certificate: X509Certificate | undefined;
}

/** The server may hold the request for `waitMs` while its facts still match `tag`. */
interface LongPoll {
  readonly tag: string | undefined;
  readonly waitMs: number;
  readonly signal: AbortSignal;
}

export interface JoinTarget {
  readonly address: string;
  readonly facts: FleetFacts;
  readonly localAddress: string;
}

/** Tries each address in the token until one responds. Throws a one-line message. */
export async function findJoinServer(token: JoinToken, nowMs: number): Promise<JoinTarget> {
  const errors: string[] = [];
  for (const address of token.places) {
    const response = await sendRequest(address, '/fleet', { rejectUnauthorized: false }).catch((error: Error) => error);
    if (response instanceof Error) {
      errors.push(`${address}: ${response.message}`);
      continue;
    }
    const offMs = nowMs - response.timeMs;
    if (Math.abs(offMs) > clockOffMaxMs)
      throw new Error(
        `this machine's clock is ${Math.round(Math.abs(offMs) / 60_000)} min ${offMs > 0 ? 'ahead of' : 'behind'} the cluster's: correct it first (timedatectl set-ntp true)`,
      );
    if (token.untilMs <= response.timeMs)
      throw new Error(`${describeExpiry(token.untilMs, response.timeMs)}: ${newTokenHint}`);
    return {
      address,
      facts: await fetchVerifiedFacts(address, JSON.parse(response.body), token),
      localAddress: response.localAddress,
    };
  }
  throw new Error(
    `failed to reach a control-plane node (${errors.join('; ')}): check that its firewall allows the port`,
  );
}

/**
 * Anyone can replay the CA certificate, so only its public key is taken from `claimed`. A second request verifies the
 * server against that key.
 */
async function fetchVerifiedFacts(address: string, claimed: FleetFacts, { authority }: JoinToken): Promise<FleetFacts> {
  if (hashCaKey(claimed.authorityPem) !== authority) throw untrustedServerError(address);
  const facts = await fetchFleetFacts(address, claimed.authorityPem);
  // The PEM could contain more certificates. Trust only the one that was compared.
  return { ...facts, authorityPem: new X509Certificate(facts.authorityPem).toString() };
}

const untrustedServerError = (address: string): Error =>
  new Error(
    `failed to verify ${address}: it belongs to another cluster, or the connection is being intercepted. No secret was sent`,
  );

const newTokenHint = 'Run `troupe machines token` on a control-plane node to create a new token';

/** Throws the server's message if the request is rejected. */
export async function requestJoin({ address, facts }: JoinTarget, wanted: JoinRequest): Promise<JoinResult> {
  const response = await sendRequest(address, '/join', { ca: facts.authorityPem }, JSON.stringify(wanted));
  const answer = JSON.parse(response.body);
  if (response.code === 200) return answer;
  throw new Error(response.code === 403 ? `${answer.message}. ${newTokenHint}` : answer.message);
}

/**
 * Queries a known control-plane node. Verifies it by the CA's public key only, because the certificate in `ca` may have
 * expired while this machine was off.
 */
export async function fetchFleetFacts(address: string, ca: string, poll?: LongPoll): Promise<FleetFacts> {
  const { body, certificate } = await sendRequest(address, '/fleet', { rejectUnauthorized: false }, undefined, poll);
  const facts: FleetFacts = JSON.parse(body);
  const isTheirs = certificate?.verify(new X509Certificate(ca).publicKey) === true;
  if (isTheirs && hashCaKey(facts.authorityPem) === hashCaKey(ca)) return facts;
  throw untrustedServerError(address);
}

function sendRequest(
  address: string,
  path: string,
  trust: { readonly ca?: string; readonly rejectUnauthorized?: boolean },
  body?: string,
  poll?: LongPoll,
): Promise<JoinResponse> {
  return new Promise((resolve, reject) => {
    const method = body === undefined ? 'GET' : 'POST';
    const waitMs = poll?.tag === undefined ? 0 : poll.waitMs;
    const signal = AbortSignal.timeout(waitMs + (body === undefined ? deadlineMs : joinDeadlineMs));
    const polling = poll && {
      signal: AbortSignal.any([signal, poll.signal]),
      headers: poll.tag === undefined ? {} : { 'if-none-match': poll.tag },
    };
    const options = { ...trust, method, signal, agent: false, ...polling };
    const outgoing = request(`https://${address}${path}`, options, (response) => {
      const { statusCode: code = 0, headers, socket } = response;
      const localAddress = socket.localAddress?.replace(/^::ffff:/, '') ?? '';
      const timeMs = Date.parse(headers.date ?? '');
      const shown = socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined;
      text(response).then(
        (content) => resolve({ code, body: content, timeMs, localAddress, certificate: shown }),
        reject,
      );
    });
    outgoing.on('error', (error) => reject(signal.aborted ? new Error('request timed out') : error));
    outgoing.end(body);
  });
}
