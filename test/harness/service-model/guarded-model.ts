/**
 * Combines the reference models of Services and NetworkPolicies. A policy applies to the endpoint that a connection is
 * routed to, never to the Service's address.
 */
import type { Attempt, PolicyCluster } from '../../reference/model/policy-cluster.js';
import { mayConnect } from '../../reference/model/policy-model.js';
import {
  ENDPOINT_PORTS,
  type GeneratedCluster,
  HOST_ENDPOINT,
  OUTSIDER,
  POD,
  POD_ENDPOINTS,
} from './generated-services.js';
import { expected, type Question, questionsOf } from './slow-model.js';

/** The endpoints that a connection may be routed to, such as `10.200.0.10:9001`, split by whether policies allow it. */
export interface Guarded {
  readonly open: readonly string[];
  readonly closed: readonly string[];
}

interface GuardedQuestion {
  readonly question: Question;
  readonly wanted: Guarded;
  readonly isOfService: boolean;
}

const SOURCES = { inside: POD, outside: OUTSIDER };

/** Direct connections. Each has one endpoint, so its result does not depend on load balancing. */
const STRAIGHT: readonly Question[] = ENDPOINT_PORTS.flatMap((port): Question[] => [
  ...[...POD_ENDPOINTS, HOST_ENDPOINT, OUTSIDER].map(
    (address): Question => ({ address, port, from: 'inside', source: POD }),
  ),
  ...POD_ENDPOINTS.map((address): Question => ({ address, port, from: 'outside', source: OUTSIDER })),
]);

/** Returns undefined if no policy applies: traffic from a pod to its own node is always allowed. */
export function attemptOf({ pods }: PolicyCluster, source: string, end: string): Attempt | undefined {
  const [address = '', port] = end.split(':');
  if (address === HOST_ENDPOINT) return undefined;
  const sideAt = (place: string) => pods.find((pod) => pod.address === place) ?? { address: place };
  return { from: sideAt(source), to: sideAt(address), target: { protocol: 'TCP', port: Number(port) } };
}

/** Returns all connections that have an endpoint, through a Service or directly. */
export function guardedQuestions(cluster: GeneratedCluster, policies: PolicyCluster): readonly GuardedQuestion[] {
  const judged = ({ source }: Question, ends: readonly string[]): Guarded => {
    const open = ends.filter((end) => {
      const attempt = attemptOf(policies, source, end);
      return !attempt || mayConnect(policies, attempt.from, attempt.to, attempt.target);
    });
    return { open, closed: ends.filter((end) => !open.includes(end)) };
  };
  const ofServices = questionsOf(cluster, SOURCES).flatMap((question) => {
    const ends = expected(cluster, question);
    return typeof ends === 'string' ? [] : { question, wanted: judged(question, ends), isOfService: true };
  });
  const straight = STRAIGHT.map((question) => ({
    question,
    wanted: judged(question, [`${question.address}:${question.port}`]),
    isOfService: false,
  }));
  return [...ofServices, ...straight];
}
