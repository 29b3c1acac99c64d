/** Finds the routes that nobody serves, and those whose requests mostly fail. */
import { assessGatewayRoute, explainsFailedRequests } from '../../../health/route-health.js';
import { assessService } from '../../../health/service-health.js';
import { type FailingRoute, failingRoutesOf } from '../../../networking/proxy/failing-routes.js';
import { explainFailingRoute } from '../../../networking/trace/failure-text.js';
import { explainFaults, faultsOf } from '../../../networking/trace/trace-faults.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { ingressSpecOf } from '../../../schemas/domains/host-claims.js';
import { routeFeeds } from '../../../schemas/messages/gateway-feeds.js';
import { keyOf, type KubeObject, type Node, splitKey } from '../../../schemas/meta/object.js';
import { shellWord } from '../../../schemas/text/shell-word.js';
import { asSentence, type Finding, SECOND, sentence, timeOr } from './finding.js';
import { INGRESSES } from './ingress-findings.js';
import { isForMembers } from './member-workload-findings.js';
import type { ProblemScope } from './problem-scope.js';
import type { ServiceSurvey } from './service-survey.js';

export const GATEWAY_ROUTE_TYPES = routeFeeds.map(({ type }) => type);

/** The kinds whose requests the ingress proxy logs. */
const TYPES_BY_KIND = new Map([
  ['Ingress', INGRESSES],
  ['HTTPRoute', 'httproutes.gateway.networking.k8s.io'],
  ['GRPCRoute', 'grpcroutes.gateway.networking.k8s.io'],
]);
/** A route is usually applied together with its Gateway and its Services. */
const GRACE_MS = 30 * SECOND;
/** The proxy's own answers for which the route has a problem that says more. */
const MISSING_BACKENDS: readonly string[] = ['no-service', 'no-port', 'no-backend'];

export function findInGatewayRoute(route: KubeObject): Finding[] {
  if (route.metadata.deletionTimestamp) return [];
  const { reason, message, since } = assessGatewayRoute(route);
  const common: Pick<Finding, 'sinceMs' | 'graceMs' | 'unless'> = {
    sinceMs: timeOr(route, since),
    graceMs: GRACE_MS,
    unless: (lookup) => isForMembers(route, lookup),
  };
  if (reason === 'ParentAbsent') {
    const cause = 'Nothing serves it: its Gateway does not exist, or no controller runs for the class of that Gateway.';
    const advice = "Correct its parentRefs, or the Gateway's gatewayClassName. Troupe's own class is troupe.";
    return [{ ...common, reason: 'RouteNotServed', cause, advice, command: 'kubectl get gateways -A' }];
  }
  if (reason === 'NotAccepted') {
    const cause = `Nothing serves it, because no Gateway accepts it: ${sentence(message)}`;
    return [{ ...common, reason: 'RouteNotServed', cause, advice: "Correct the route, or the Gateway's listeners." }];
  }
  if (reason !== 'BackendMissing') return [];
  const cause = `The requests for one of its backends fail: ${sentence(message)}`;
  return [
    { ...common, reason: 'RouteBackendMissing', cause, advice: 'Create what is missing, or correct the backendRefs.' },
  ];
}

const backendKeys = new WeakMap<CacheEntry, readonly string[]>();

/** The keys of the Services that a route names as a backend. */
export async function findRoutedServices({ listLookup }: ProblemScope): Promise<ReadonlySet<string>> {
  const lists = await Promise.all([INGRESSES, ...GATEWAY_ROUTE_TYPES].map((type) => listLookup(type)));
  return new Set(lists.flat().flatMap((entry) => backendKeys.getOrInsertComputed(entry, backendKeysOf)));
}

interface BackendReference {
  readonly kind?: string;
  readonly namespace?: string;
  readonly name: string;
  readonly weight?: number;
}

function backendKeysOf({ object, namespace }: CacheEntry): string[] {
  if (object.kind === 'Ingress') {
    const { defaultBackend, rules = [] } = ingressSpecOf(object);
    const backends = [defaultBackend, ...rules.flatMap(({ http }) => http?.paths.map(({ backend }) => backend))];
    return backends.flatMap((backend) => (backend?.service ? keyOf(namespace, backend.service.name) : []));
  }
  const rules: readonly { readonly backendRefs?: readonly BackendReference[] }[] = object['spec']?.rules ?? [];
  return rules
    .flatMap(({ backendRefs = [] }) => backendRefs)
    .filter(({ kind = 'Service', weight }) => kind === 'Service' && weight !== 0)
    .map((reference) => keyOf(reference.namespace ?? namespace, reference.name));
}

const reportedRoutes = new WeakMap<CacheEntry, readonly FailingRoute[]>();

/** Returns one finding for each route, from the first node that reports it. */
export async function findFailingRoutes(scope: ProblemScope, survey: ServiceSurvey): Promise<[CacheEntry, Finding][]> {
  const found = new Map<CacheEntry, Finding>();
  for (const node of await scope.listLookup('nodes')) {
    for (const failing of reportedRoutes.getOrInsertComputed(node, ({ object }) => failingRoutesOf(object as Node))) {
      const [kind = '', namespace = '', name = ''] = failing.source.split('/');
      const type = TYPES_BY_KIND.get(kind);
      const route =
        type && (await scope.includes(type, namespace)) && (await scope.load(type))?.get(keyOf(namespace, name));
      if (!route || found.has(route)) continue;
      const finding = await findInFailingRoute(scope, survey, failing, node.name);
      if (finding) found.set(route, finding);
    }
  }
  return [...found];
}

async function findInFailingRoute(
  scope: ProblemScope,
  survey: ServiceSurvey,
  failing: FailingRoute,
  node: string,
): Promise<Finding | undefined> {
  const { url, status, symptom, backend, sinceMs } = failing;
  const finding = (explanation = explainFailingRoute(failing)): Finding => ({
    reason: 'RouteFailing',
    // The node's clock may be ahead.
    sinceMs: Math.min(sinceMs, survey.nowMs),
    cause: `Most requests for ${url} get ${status}: ${explanation.says}.`,
    advice: asSentence(explanation.remedy),
  });
  if (symptom === 'proxy') return MISSING_BACKENDS.includes(backend) ? undefined : finding();
  const [key = ''] = backend.split(':');
  const service = (await scope.load('services'))?.get(key);
  if (!service) return undefined;
  const evidence = await survey.evidenceOf(service);
  const port = evidence.service.spec?.ports?.find((one) => backend.endsWith(`:${one.port}`));
  if (explainsFailedRequests(assessService(evidence, port))) return undefined;
  const { namespace, name } = splitKey(key);
  const pods = (await scope.includes('pods', namespace)) ? evidence.pods : [];
  const fault = explainFaults(pods.flatMap((pod) => faultsOf(pod, undefined, survey.nowMs)));
  const isInLogs = symptom === 'application' || symptom === 'broken';
  const command = isInLogs
    ? `kubectl logs service/${name} -n ${namespace}`
    : `troupe ingress-proxy trace ${shellWord(url)} --node ${node}`;
  return { ...finding(fault), command };
}
