/** Runs the agent for as long as its cluster is a member: it follows the membership's Secret and keeps the hub dialed. */
import type { ProxyVariables } from '../../bus/nats/https-proxy.js';
import { ReconnectPolicy } from '../../bus/nats/reconnect-policy.js';
import { createPeerBus } from '../../bus/peer/peer-bus.js';
import { memberTrustSubject } from '../../bus/subjects.js';
import { sleep } from '../../runtime/process/clock.js';
import { certificatesIn } from '../../schemas/custom/ca-bundle.js';
import {
  AGENT_NAMESPACE,
  type Membership,
  MEMBERSHIP_NAME,
  membershipIn,
  membershipRef,
  recordData,
} from '../../schemas/federation/membership.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { MemberAgent, type MemberAgentDependencies } from '../member-agent.js';
import type { ApiEndpoint } from './api-endpoint.js';
import { HttpMemberApi } from './http-member-api.js';
import { connectToHub } from './hub-client.js';
import { serveProxy } from './serve-proxy.js';

const API_RETRY_MS = 2_000;
/** A member has one connection, so unlike the nodes of a fleet it can afford to try often. */
const REDIAL_MAX_MS = 10_000;

export interface AgentOptions extends Pick<MemberAgentDependencies, 'clock' | 'random' | 'turn' | 'logger'> {
  readonly endpoint: ApiEndpoint;
  readonly proxy: ProxyVariables | undefined;
  /** Whether this is a Troupe cluster's control plane. It runs only the memberships that ask for that. */
  readonly isBuiltIn: boolean;
}

/** Resolves when the signal aborts. Never rejects. */
export async function runAgent(options: AgentOptions, signal: AbortSignal): Promise<void> {
  const { clock, logger, isBuiltIn } = options;
  const api = new HttpMemberApi(options.endpoint, clock);
  let session: { membership: Membership; readonly ending: AbortController } | undefined;
  const follow = (secret: KubeObject | undefined) => {
    const stored = membershipIn(secret);
    const membership = stored?.isBuiltIn === isBuiltIn && !signal.aborted ? stored : undefined;
    if (stored && !membership && !isBuiltIn)
      logger.warn({}, "the cluster's control plane runs the agent, so this one waits");
    if (session && session.membership.seed === membership?.seed) return void (session.membership = membership);
    session?.ending.abort();
    const next = membership && { membership, ending: new AbortController() };
    session = next;
    if (next) void runSession(() => next.membership, api, options, next.ending.signal);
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

async function runSession(current: () => Membership, api: HttpMemberApi, options: AgentOptions, signal: AbortSignal) {
  const { clock, random, logger, proxy } = options;
  const { name } = current();
  const { bus, connection } = createPeerBus('agent', options, (problem) => logger.warn({}, problem));
  const agent = new MemberAgent({ ...options, name, bus, api });
  agent.start();
  serveProxy(bus, name, options.endpoint);
  bus.subscribe(memberTrustSubject, (caPem) => {
    if (typeof caPem !== 'string' || caPem === current().caPem || certificatesIn(caPem).length === 0) return;
    api
      .apply({ ...membershipRef, data: recordData({ ...current(), caPem }) })
      .catch((error: Error) => logger.warn({ error: error.message }, "failed to save the hub's new CA"));
  });
  signal.addEventListener('abort', () => {
    agent.stop();
    void bus.close();
  });
  const policy = new ReconnectPolicy(clock, random);
  let reported = '';
  for (let attempt = 0; !signal.aborted; attempt++) {
    const { places } = current();
    const place = places[attempt % places.length]!;
    policy.beginAttempt(places.length);
    try {
      const { socket, head } = await connectToHub({ place, proxy, signal }, current());
      if (signal.aborted) return void socket.destroy();
      logger.info({ member: name, hub: place }, 'connected to the hub');
      reported = '';
      policy.setConnected(true);
      await connection.run(socket, head);
      policy.setConnected(false);
      if (!signal.aborted) logger.warn({ hub: place }, 'lost the connection to the hub; workloads keep running');
    } catch (error) {
      const { message } = error as Error;
      if (!reported.includes(message) && !signal.aborted)
        logger.warn({ hub: place, error: message }, 'failed to connect to the hub; retrying');
      reported = (reported + message).slice(-2_000);
    }
    await sleep(clock, Math.min(policy.intervalMs, REDIAL_MAX_MS), signal).catch(() => {});
  }
}
