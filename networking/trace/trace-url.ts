/** Works out which rule matches a URL and why, as the node's proxy would. Pure. */
import type { Serving } from '../../health/assessment.js';
import type {
  DirectResponse,
  ProxyAction,
  ProxyListener,
  RedirectAction,
  WeightedTarget,
} from '../proxy/routing-table.js';
import type { IngressProxyStatus } from '../proxy/ingress-proxy-status.js';
import { type MatchedRoute, findRoute } from '../proxy/find-route.js';
import { pathText } from './route-text.js';
import { type BackendTrace, type PoolFacts, tracePool, type UrlStep, withRecentRequests } from './trace-backends.js';

export interface UrlTrace {
  readonly steps: readonly UrlStep[];
  readonly outcome: string;
  /** `all` only if the proxy answers with a redirect, or the node has connected to the pods. */
  readonly serving: Serving;
}

const portOf = (url: URL): number => Number(url.port) || (url.protocol === 'https:' ? 443 : 80);

const listenerOf = ({ listeners, places }: IngressProxyStatus, url: URL): ProxyListener | undefined =>
  listeners.find(({ id }) => places[id]?.some((address) => address.endsWith(`:${portOf(url)}`)));

const routeOf = (status: IngressProxyStatus, { port }: ProxyListener, url: URL, method: string) =>
  findRoute(
    { ...status, certificates: {} },
    { port, host: url.hostname, path: url.pathname, method, query: Object.fromEntries(url.searchParams) },
  );

const targetsOf = (action: ProxyAction | undefined): readonly WeightedTarget[] =>
  action?.kind === 'forward' ? action.targets.filter(({ weight }) => weight > 0) : [];

/** The ids of the pools that may get the request. */
export function poolsOfUrl(status: IngressProxyStatus, url: URL, method: string): string[] {
  const listener = listenerOf(status, url);
  const targets = targetsOf(listener && routeOf(status, listener, url, method)?.action);
  return [...new Set(targets.flatMap((target) => ('pool' in target ? target.pool : [])))];
}

/** `pools` has the facts about the pools of `poolsOfUrl`. */
export function traceUrl(
  status: IngressProxyStatus,
  url: URL,
  method: string,
  pools: ReadonlyMap<string, PoolFacts> = new Map(),
): UrlTrace {
  const listener = listenerOf(status, url);
  if (!listener)
    return { steps: [noListener(status, portOf(url))], outcome: 'It fails: connection refused.', serving: 'none' };
  const listens: UrlStep = {
    about: 'port',
    says: `node ${status.node} listens on ${status.places[listener.id]!.join(', ')}`,
  };
  const route = routeOf(status, listener, url, method);
  if (!route) {
    const outcome = 'This port forwards raw connections, regardless of the URL.';
    return { steps: [listens], outcome, serving: 'unknown' };
  }
  const steps = [listens, hostStep(route, url), ...ruleSteps(route, url)];
  const { action, rule } = route;
  if (action.kind === 'redirect') return { steps, outcome: describeRedirect(listener, action), serving: 'all' };
  if (action.kind === 'answer' && !rule) return { steps, outcome: `It fails: ${action.status}.`, serving: 'none' };
  const targets = action.kind === 'answer' ? [{ weight: 1, answer: action }] : targetsOf(action);
  const backends = combineBackends(targets.map((target) => traceTarget(status, target, pools)));
  const trace = withRecentRequests(backends, rule && status.failing?.[rule.id]);
  return { steps: [...steps, ...trace.steps], outcome: outcomeOf(trace), serving: trace.serving };
}

function noListener({ node, taken, listeners, places, problem }: IngressProxyStatus, port: number): UrlStep {
  const inUse = taken.find(({ place }) => place.endsWith(`:${port}`));
  const open = listeners.flatMap(({ id }) => places[id] ?? []).join(' and ');
  return {
    about: 'port',
    says: `node ${node} does not listen on port ${port}${inUse ? `: ${inUse.why}` : ''}`,
    remedy: inUse
      ? 'use other ports (--edge-ports 8080,8443), or stop the process that uses this one'
      : (problem ?? `it listens on ${open || 'no port'}`),
  };
}

function hostStep({ host }: MatchedRoute, { hostname }: URL): UrlStep {
  if (!host)
    return {
      about: 'host',
      says: `no Ingress matches host ${hostname}`,
      remedy: 'troupe ingress-proxy lists the configured hosts',
    };
  if (host.name === hostname) return { about: 'host', says: `${hostname} has its own rules` };
  return {
    about: 'host',
    says: host.name
      ? `${hostname} matches ${host.name}`
      : `no Ingress names ${hostname}, so the rules without a host apply`,
  };
}

function ruleSteps({ host, rule }: MatchedRoute, { pathname }: URL): UrlStep[] {
  if (!host) return [];
  if (rule) return [{ about: 'path', says: `${pathname} matches ${pathText(rule.path)} in ${rule.source}` }];
  if (host.otherwise) return [{ about: 'path', says: `no rule matches ${pathname}, so the default backend is used` }];
  const known = host.rules.map(({ path }) => pathText(path)).join(', ');
  return [
    {
      about: 'path',
      says: `no rule matches ${pathname}`,
      remedy: known
        ? `there are rules for ${known}`
        : 'create an Ingress for this host, or one without a host, with an ingress class that this proxy serves',
    },
  ];
}

function describeRedirect({ serves }: ProxyListener, action: RedirectAction): string {
  const reason = serves.protocol === 'HTTP' && action.scheme === 'https' ? ', because the host has a certificate' : '';
  return `It is redirected (${action.status}) to ${action.location ?? action.scheme ?? 'the same scheme'}${reason}.`;
}

function traceTarget(
  { pools }: IngressProxyStatus,
  target: WeightedTarget,
  facts: ReadonlyMap<string, PoolFacts>,
): BackendTrace {
  if (!('pool' in target)) return traceOwnAnswer(target.answer);
  const pool = pools[target.pool];
  return pool ? tracePool(pool, facts.get(target.pool) ?? {}) : traceOwnAnswer(NO_BACKEND);
}

const NO_BACKEND: DirectResponse = { status: 500, reason: 'no-backend' };

function traceOwnAnswer({ status, reason }: DirectResponse): BackendTrace {
  const remedy = 'kubectl describe of the Ingress or route shows what is missing';
  return { steps: [{ about: 'service', says: `${status}: ${reason}`, remedy }], serving: 'none', status };
}

function combineBackends(traces: readonly BackendTrace[]): BackendTrace {
  const [first = traceOwnAnswer(NO_BACKEND), ...others] = traces;
  const answers = new Set([first, ...others].map(({ serving }) => serving));
  const isPartial = answers.has('some') || answers.has('none');
  const serving = answers.size === 1 ? first.serving : isPartial ? 'some' : 'unknown';
  return { steps: [first, ...others].flatMap(({ steps }) => steps), serving, status: first.status };
}

function outcomeOf({ serving, status }: BackendTrace): string {
  if (serving === 'all') return 'A pod serves the request.';
  if (serving === 'none') return `It fails: ${status}.`;
  return serving === 'some' ? 'Some requests may fail.' : 'A pod may serve the request.';
}
