/** The two ways to reach the processes that accept faults (schemas/messages/chaos.ts). */
import {
  apiChaosHostSubject,
  apiChaosRelaySubject,
  apiChaosSubject,
  apiChaosSupervisorSubject,
  chaosAgentsSubject,
  chaosProcessSubject,
  chaosSubject,
} from '../../bus/subjects.js';
import { NoResponderError } from '../../bus/bus.js';
import { ONLY_ACTORS_REFUSAL } from '../../schemas/chaos/faults-api.js';
import { StatusError } from '../../schemas/errors.js';
import type { AgentRelay, ChaosResult, GatewayRelay } from '../../schemas/messages/chaos.js';
import { AGENT_KILL_MS, isAgentAddress } from '../../schemas/messages/agent-actor.js';
import type { SupervisorProtocol } from '../../schemas/messages/supervisor.js';
import type { AdminRequests } from './admin-requests.js';
import type { HostQueries } from './host-queries.js';

/** Requests to one process reject with NoResponderError or AskTimeoutError. */
export interface FaultChannel {
  /** The error if no process accepts faults. */
  readonly refusal: string;
  /** Sends a request to all hosts and gateways that accept faults. */
  broadcast<T>(method: string, message: unknown): Promise<T[]>;
  send<T>(role: 'host' | 'gateway', name: string, method: string, message: unknown): Promise<T>;
  sendToAgent<T>(relay: AgentRelay): Promise<T>;
  /** Absent for an operator, whose NATS key may not publish on the supervisor's subject. */
  sendToSupervisor?<T>(method: keyof SupervisorProtocol, message: unknown): Promise<T>;
  /** Returns each host's result. Absent if killing an actor is a fault like any other, which needs `--allow-chaos`. */
  killActor?(address: string): Promise<ChaosResult[]>;
}

/** How long to collect replies to a broadcast, since the number of processes is unknown. */
const listenMs = 1_000;
const timeoutMs = 3_000;
/** A host relays the kill of a node agent. */
const killTimeoutMs = AGENT_KILL_MS + timeoutMs;
/** The supervisor replies when it has stopped, started or reconnected a node's container. */
const supervisorTimeoutMs = 25_000;
const processesMax = 10_000;

/** For an operator, whose NATS key may publish on the chaos subjects. */
export const operatorChannel = (requests: AdminRequests, cluster: string): FaultChannel => ({
  refusal: `no process of cluster ${cluster} accepts fault injection: create the cluster and start its processes with --allow-chaos`,
  broadcast: (method, message) => requests.gather(chaosSubject, method, message, processesMax, listenMs),
  send: (role, name, method, message) =>
    requests.ask(
      chaosProcessSubject(`${role}_${name}`),
      method,
      message,
      method === 'killActor' ? killTimeoutMs : timeoutMs,
    ),
  sendToAgent: (relay) => requests.ask(chaosAgentsSubject, 'relay', relay, timeoutMs),
});

/** For a gateway, which may send requests only to hosts. One of them relays faults to gateways and agents. */
export function gatewayChannel(requests: AdminRequests, hosts: HostQueries): FaultChannel {
  const toGateways = <T>(relay: GatewayRelay): Promise<T[]> =>
    requests.ask<T[]>(apiChaosRelaySubject, 'gateways', relay, timeoutMs);
  return {
    refusal: ONLY_ACTORS_REFUSAL,
    async broadcast<T>(method: string, message: unknown): Promise<T[]> {
      const [ofHosts, ofGateways] = await Promise.all([
        requests.gather<T>(apiChaosSubject, method, message, processesMax, listenMs),
        // The relaying host may be paused. The answers show which processes were reached.
        toGateways<T>({ method, message }).catch(() => []),
      ]);
      return [...ofHosts, ...ofGateways];
    },
    async send<T>(role: 'host' | 'gateway', name: string, method: string, message: unknown): Promise<T> {
      if (role === 'host') return requests.ask<T>(apiChaosHostSubject(name), method, message, timeoutMs);
      const [answer] = await toGateways<T>({ name, method, message });
      if (answer === undefined) throw new NoResponderError(`gateway ${name} did not respond`);
      return answer;
    },
    sendToAgent: (relay) => requests.ask(apiChaosRelaySubject, 'agent', relay, timeoutMs),
    sendToSupervisor: (method, message) =>
      requests.ask(apiChaosSupervisorSubject, method, message, method === 'describe' ? timeoutMs : supervisorTimeoutMs),
    async killActor(address: string): Promise<ChaosResult[]> {
      const { kind, state, isLiving } = await hosts.actor(address);
      if (state === 'absent') throw new StatusError(404, 'NotFound', `cannot kill ${address}: there is no such object`);
      if (kind === 'interleaving' && !isLiving)
        throw new StatusError(409, 'Conflict', `cannot kill ${address}: it is not running`);
      return hosts.gather<ChaosResult>(
        'killActor',
        { address },
        undefined,
        isAgentAddress(address) ? killTimeoutMs : undefined,
      );
    },
  };
}
