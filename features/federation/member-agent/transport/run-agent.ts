/** Runs the agent for as long as its cluster is a member: it follows the membership's Secret and keeps the hub dialed. */
import { createHash } from 'node:crypto';
import type { ProxyVariables } from '../../../../bus/dial/proxy.js';
import { createPeerBus } from '../../../../bus/peer/peer-bus.js';
import { memberDisplacedSubject, memberTrustSubject } from '../../../../bus/subjects.js';
import { sleep } from '../../../../runtime/process/clock.js';
import { certificatesIn } from '../../../../schemas/custom/ca-bundle.js';
import {
  AGENT_NAMESPACE,
  type Membership,
  MEMBERSHIP_NAME,
  membershipIn,
  membershipRef,
  recordData,
} from '../../../../schemas/federation/membership.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { AgentClaim } from '../agent-claim.js';
import { MemberAgent, type MemberAgentDependencies } from '../member-agent.js';
import type { MemberApi } from '../member-api.js';
import type { OpenGateway } from '../services/service-gateway.js';
import type { ApiEndpoint } from '../../../../client/transport/api-endpoint.js';
import { HttpMemberApi } from './http-member-api.js';
import { keepConnected } from './keep-connected.js';
import { serveProxy } from './serve-proxy.js';

const API_RETRY_MS = 2_000;
/** How long a displaced agent waits before it takes over again. The other one has usually stopped by then. */
const STANDBY_MS = 10_000;

export interface AgentOptions extends Pick<MemberAgentDependencies, 'clock' | 'random' | 'turn' | 'logger'> {
  readonly endpoint: ApiEndpoint;
  readonly proxy: ProxyVariables | undefined;
  /** Whether this is a Troupe cluster's control plane. It runs only the memberships that ask for that. */
  readonly isBuiltIn: boolean;
  readonly beforeDial?: () => Promise<void>;
}

/** Resolves when the signal aborts. Never rejects. */
export async function runAgent(options: AgentOptions, signal: AbortSignal): Promise<void> {
  const { clock, logger, isBuiltIn } = options;
  const api = new HttpMemberApi(options.endpoint, clock, { retry: 'throttled' });
  let session: { membership: Membership; readonly ending: AbortController } | undefined;
  const follow = (secret: KubeObject | undefined) => {
    const stored = membershipIn(secret);
    const membership = stored?.isBuiltIn === isBuiltIn && !signal.aborted ? stored : undefined;
    if (stored && !membership && !isBuiltIn)
      logger.warn({}, "the cluster's control plane runs the agent, so this one waits");
    const isSame = membership?.isWithoutServices === session?.membership.isWithoutServices;
    if (session && isSame && session.membership.seed === membership?.seed)
      return void (session.membership = membership);
    session?.ending.abort();
    const next = membership && { membership, ending: new AbortController() };
    session = next;
    if (next) void runAsHolder(() => next.membership, api, options, next.ending.signal);
  };
  const selection = { ...membershipRef, namespace: AGENT_NAMESPACE, fieldSelector: `metadata.name=${MEMBERSHIP_NAME}` };
  for (let failures = 0; !signal.aborted; failures++) {
    try {
      await api.watch(selection, (_, secret) => follow(secret), signal);
      if (!session && !isBuiltIn) logger.info({}, 'waiting for `troupe federation join`');
      if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve));
    } catch (error) {
      if (failures % 30 === (isBuiltIn ? 5 : 0))
        logger.warn({ error: (error as Error).message }, 'failed to read the federation membership');
      await sleep(clock, API_RETRY_MS, signal).catch(() => {});
    }
  }
  follow(undefined);
  api.requests.close();
}

/** Each session starts from the saved Works, so one that follows another agent's does not undo its changes. */
async function runAsHolder(current: () => Membership, api: MemberApi, options: AgentOptions, stopping: AbortSignal) {
  const { clock, random, logger, endpoint } = options;
  for (let failures = 0; !stopping.aborted;) {
    const claim = new AgentClaim(random.uuid(), api, clock);
    const signal = AbortSignal.any([stopping, claim.lost]);
    const fenced = new HttpMemberApi(endpoint, clock, {
      retry: 'throttled', // The agent has its own back-off, and reports failures to the hub.
      beforeWrite: () => claim.confirm().then(() => signal.throwIfAborted()),
      onWarning: (warning) => logger.warn({ warning }, "the member's API sent a warning"),
    });
    try {
      await claim.acquire(signal);
      // An agent that cannot use its API still connects, to report that.
      await runSession(current, fenced, { ...options, beforeDial: () => claim.confirm().catch(() => {}) }, signal);
      if (!stopping.aborted) logger.warn({}, 'another agent has taken over this member; run only one');
    } catch (error) {
      if (!stopping.aborted && failures++ % 30 === 0)
        logger.warn({ error: (error as Error).message }, 'failed to start the federation agent; retrying');
    }
    fenced.requests.close();
    await sleep(clock, claim.lost.aborted ? STANDBY_MS : API_RETRY_MS, stopping).catch(() => {});
  }
}

/** Runs one agent, connected to the hub, until the signal aborts. */
export async function runSession(
  current: () => Membership,
  api: MemberApi,
  options: AgentOptions,
  signal: AbortSignal,
) {
  const { logger } = options;
  const { name } = current();
  const { bus, connection } = createPeerBus('agent', options, (problem) => logger.warn({}, problem));
  const openGateway: OpenGateway = async (rules) =>
    new (await import('./gateway/tls-gateway.js')).TlsGateway(rules, options);
  const hubId = createHash('sha256').update(current().caPem.trim()).digest('hex').slice(0, 16);
  const services = !current().isWithoutServices && { openGateway };
  const agent = new MemberAgent({ ...options, name, bus, api, hubId, ...services });
  agent.start();
  serveProxy(bus, name, options.endpoint);
  bus.subscribe(memberTrustSubject, (caPem) => {
    if (typeof caPem !== 'string' || caPem === current().caPem || certificatesIn(caPem).length === 0) return;
    api
      .apply({ ...membershipRef, data: recordData({ ...current(), caPem }) })
      .catch((error: Error) => logger.warn({ error: error.message }, "failed to save the hub's new CA"));
  });
  const warnOfCopy = async () => {
    await options.beforeDial?.(); // Ends the session if the other agent is in this cluster.
    if (signal.aborted) return;
    logger.warn(
      { member: name },
      `another agent has connected with this member's key; if it runs in a copy of this cluster, delete the namespace ${AGENT_NAMESPACE} there`,
    );
  };
  bus.subscribe(memberDisplacedSubject, () => void warnOfCopy());
  signal.addEventListener('abort', () => {
    agent.stop();
    void bus.close();
  });
  await keepConnected(connection, current, { ...options, api }, signal);
}
