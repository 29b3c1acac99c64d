/**
 * Client of a control-plane node's join server. It verifies the server against the CA hash in the token before it sends
 * the secret.
 */
import { X509Certificate } from 'node:crypto';
import { chooseProxy, endpointOf, type ProxyVariables } from '../../bus/dial/proxy.js';
import { hashCaKey, type JoinToken } from '../../schemas/fleet/join-token.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import type { FleetFacts, JoinResult, JoinRequest, StandingRequest } from './join-messages.js';
import { openRequest, type RequestOptions, SLOW_LINK_TIMEOUT_MS, untrustedServerError } from '../state/open-request.js';
import { describeExpiry } from '../../schemas/fleet/token-rules.js';
import { findClusterVersionProblem } from './join-versions.js';
import { release } from '../../schemas/release.js';
import { createMachineProof } from './machine-proof.js';
import type { Standing } from '../../schemas/fleet/former-machine.js';

const deadlineMs = 10_000;
/** A join request waits until all servers accept the new machine. */
const joinDeadlineMs = 60_000 + SLOW_LINK_TIMEOUT_MS;
/** Far more than the settings and the records of all machines. */
const responseLengthMax = 32 * 1024 * 1024;
const clockOffMaxMs = 5 * 60_000;

interface JoinResponse {
  readonly code: number;
  readonly body: string;
  readonly timeMs: number;
  /** The source address of the request. */
  readonly localAddress: string;
}

interface FactsOptions {
  /** The server may hold the request while its facts still match this tag. */
  readonly tag?: string | undefined;
  readonly timeoutMs?: number;
  readonly proxy?: ProxyVariables | undefined;
  readonly signal?: AbortSignal;
}

/** How a machine reaches one join server. */
interface Route {
  readonly address: string;
  readonly tunnel: Fleet['tunnel'];
  readonly proxy: ProxyVariables | undefined;
}

export interface JoinTarget extends Route {
  readonly facts: FleetFacts;
  readonly localAddress: string;
}

/**
 * Public endpoints are dialed as the proxy variables specify. A worker with another token uses the proxy only if it has
 * no direct route, because machines next to the control plane often have HTTPS_PROXY set for other purposes.
 */
function routesOf(token: JoinToken, proxy: ProxyVariables | undefined): readonly Route[] {
  const { places, isPublic } = token;
  const isControl = token.isControl || token.isNonVoting;
  if (isPublic) return places.map((address) => ({ address, tunnel: 'public', proxy }));
  const direct = places.map((address) => ({ address, tunnel: undefined, proxy: undefined }));
  const proxied = proxy && !isControl ? places.map((address): Route => ({ address, tunnel: 'join', proxy })) : [];
  return [...direct, ...proxied];
}

/** Tries each address in the token until one responds. Throws a one-line message. */
export async function findJoinServer(token: JoinToken, nowMs: number, variables?: ProxyVariables): Promise<JoinTarget> {
  const errors: string[] = [];
  const startMs = performance.now();
  for (const route of routesOf(token, variables)) {
    const { address, tunnel, proxy } = route;
    if (tunnel === 'join' && !chooseProxy(proxy, endpointOf(new URL(`https://${address}`)))) continue;
    const options = { trust: 'none', proxy, signal: AbortSignal.timeout(SLOW_LINK_TIMEOUT_MS) } as const;
    const response = await sendRequest(address, '/fleet', options).catch((error: Error) => error);
    if (response instanceof Error) {
      errors.push(`${address}: ${response.message}`);
      continue;
    }
    if (!isOfCluster(response.body, token)) throw untrustedServerError(address);
    const offMs = nowMs + (performance.now() - startMs) - response.timeMs;
    if (Math.abs(offMs) > clockOffMaxMs)
      throw new Error(
        `this machine's clock is ${Math.round(Math.abs(offMs) / 60_000)} min ${offMs > 0 ? 'ahead of' : 'behind'} the cluster's: correct it first (timedatectl set-ntp true)`,
      );
    if (token.untilMs <= response.timeMs)
      throw new Error(`${describeExpiry(token.untilMs, response.timeMs)}: ${newTokenHint}`);
    const facts = await fetchVerifiedFacts(route, JSON.parse(response.body));
    const versionProblem = findClusterVersionProblem(address, facts.version ?? (await inferVersion(route, facts)));
    if (versionProblem !== undefined) throw new Error(versionProblem);
    return { ...route, facts, localAddress: response.localAddress };
  }
  throw new Error(
    `failed to reach a control-plane node (${errors.join('; ')}): check that its firewall allows the port`,
  );
}

/**
 * 0.3.0 reports no version, but is the first to serve `/health`, which it denies to this machine. A public endpoint
 * does not serve that path, so only the node agent can tell 0.3.0 from the build before it there.
 */
async function inferVersion({ address, tunnel, proxy }: Route, facts: FleetFacts): Promise<string | undefined> {
  if (tunnel === 'public') return facts.hasNetworkCheck ? '0.3.0' : undefined;
  const options = { trust: { ca: facts.authorityPem }, proxy, signal: AbortSignal.timeout(SLOW_LINK_TIMEOUT_MS) };
  return (await sendRequest(address, '/health', options)).code === 404 ? undefined : '0.3.0';
}

/** The response may come from anything on the way, such as a captive portal. */
function isOfCluster(body: string, { authority }: JoinToken): boolean {
  try {
    return hashCaKey(JSON.parse(body).authorityPem) === authority;
  } catch {
    return false;
  }
}

/**
 * Anyone can replay the CA certificate, so only its public key is taken from `claimed`. A second request verifies the
 * server against that key.
 */
async function fetchVerifiedFacts({ address, proxy }: Route, claimed: FleetFacts): Promise<FleetFacts> {
  const facts = await fetchFleetFacts(address, claimed.authorityPem, { proxy, timeoutMs: SLOW_LINK_TIMEOUT_MS });
  // The PEM could contain more certificates. Trust only the one that was compared.
  return { ...facts, authorityPem: new X509Certificate(facts.authorityPem).toString() };
}

const newTokenHint = 'Run `troupe machines token` on a control-plane node to create a new token';

/** Throws the server's message if the request is rejected. */
export async function requestJoin(
  target: JoinTarget,
  directory: FleetDirectory,
  wanted: JoinRequest,
): Promise<JoinResult> {
  const { address, facts, proxy, tunnel } = target;
  const response = await sendRequest(address, '/join', {
    trust: { ca: facts.authorityPem },
    method: 'POST',
    authorize: (socket) => createMachineProof(directory, socket),
    body: JSON.stringify({
      ...wanted,
      version: release.version,
      knowsStorePort: true,
      ...(tunnel && { usesTunnel: true }),
    }),
    proxy,
    signal: AbortSignal.timeout(joinDeadlineMs),
  });
  const answer = JSON.parse(response.body);
  if (response.code === 200) return answer;
  throw toRefusal(response.code, answer.message);
}

/** Returns undefined if the server cannot tell, as a non-voting node. */
export async function requestStanding(
  { address, proxy }: Pick<Route, 'address' | 'proxy'>,
  directory: FleetDirectory,
  asked: StandingRequest,
): Promise<Standing | undefined> {
  const { code, body } = await sendRequest(address, '/standing', {
    trust: { keyOf: directory.secret('ca') },
    method: 'POST',
    authorize: (socket) => createMachineProof(directory, socket),
    body: JSON.stringify(asked),
    proxy,
    signal: AbortSignal.timeout(SLOW_LINK_TIMEOUT_MS),
  });
  const answer: { standing?: Standing; message: string } = JSON.parse(body);
  if (code === 200 || code === 404) return answer.standing;
  throw toRefusal(code, answer.message);
}

/** The same join may succeed shortly. */
export class JoinPostponedError extends Error {}

export function toRefusal(code: number | undefined, message: string): Error {
  if (code === 503) return new JoinPostponedError(message);
  return new Error(code === 403 ? `${message}. ${newTokenHint}` : message);
}

/** Queries a known control-plane node, and verifies it by the CA's public key. */
export async function fetchFleetFacts(address: string, ca: string, options: FactsOptions = {}): Promise<FleetFacts> {
  const { tag, timeoutMs = deadlineMs, proxy } = options;
  // AbortSignal.any holds its sources weakly, so a timeout signal could be collected before it fires.
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), timeoutMs);
  const signal = AbortSignal.any([timeout.signal, ...(options.signal ? [options.signal] : [])]);
  const headers = tag === undefined ? {} : { 'if-none-match': tag };
  const request = sendRequest(address, '/fleet', { trust: { keyOf: ca }, headers, proxy, signal });
  const facts: FleetFacts = JSON.parse((await request.finally(() => clearTimeout(timer))).body);
  if (hashCaKey(facts.authorityPem) === hashCaKey(ca)) return facts;
  throw untrustedServerError(address);
}

async function sendRequest(address: string, path: string, options: RequestOptions): Promise<JoinResponse> {
  const response = await openRequest(address, path, options);
  const { statusCode: code = 0, headers, socket } = response;
  const localAddress = socket.localAddress?.replace(/^::ffff:/, '') ?? '';
  let body = '';
  for await (const chunk of response.setEncoding('utf8')) {
    body += chunk;
    if (body.length > responseLengthMax) throw new Error('the response is too large');
  }
  return { code, body, timeMs: Date.parse(headers.date ?? ''), localAddress };
}
