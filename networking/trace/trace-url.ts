/** Works out which rule matches a URL and why, as the node's proxy would. Pure. */
import type { ProxyAction, ProxyListener } from '../proxy/routing-table.js';
import type { IngressProxyStatus } from '../proxy/ingress-proxy-status.js';
import { type MatchedRoute, findRoute } from '../proxy/find-route.js';
import { actionText, pathText } from './route-text.js';

interface Step {
  readonly about: 'port' | 'host' | 'path' | 'service' | 'pods';
  readonly says: string;
  /** The fix. Set only if the request fails at this step. */
  readonly remedy?: string;
}

export interface UrlTrace {
  readonly steps: readonly Step[];
  readonly outcome: string;
}

export function traceUrl(status: IngressProxyStatus, url: URL, method: string): UrlTrace {
  const port = Number(url.port) || (url.protocol === 'https:' ? 443 : 80);
  const listener = status.listeners.find(({ id }) =>
    status.places[id]?.some((address) => address.endsWith(`:${port}`)),
  );
  if (!listener) return { steps: [noListener(status, port)], outcome: 'It fails: connection refused.' };
  const listens: Step = {
    about: 'port',
    says: `node ${status.node} listens on ${status.places[listener.id]!.join(', ')}`,
  };
  const route = findRoute(
    { ...status, certificates: {} },
    {
      port: listener.port,
      host: url.hostname,
      path: url.pathname,
      method,
      query: Object.fromEntries(url.searchParams),
    },
  );
  if (!route) return { steps: [listens], outcome: 'This port forwards raw connections, regardless of the URL.' };
  const steps = [listens, hostStep(route, url), ...ruleSteps(route, url)];
  return withAction(status, listener, route.action, steps);
}

function noListener({ node, taken, listeners, places, problem }: IngressProxyStatus, port: number): Step {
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

function hostStep({ host }: MatchedRoute, { hostname }: URL): Step {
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

function ruleSteps({ host, rule }: MatchedRoute, { pathname }: URL): Step[] {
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

function withAction(
  status: IngressProxyStatus,
  { serves }: ProxyListener,
  action: ProxyAction,
  steps: readonly Step[],
): UrlTrace {
  if (action.kind === 'redirect') {
    const reason =
      serves.protocol === 'HTTP' && action.scheme === 'https' ? ', because the host has a certificate' : '';
    return {
      steps,
      outcome: `It is redirected (${action.status}) to ${action.location ?? action.scheme ?? 'the same scheme'}${reason}.`,
    };
  }
  if (action.kind === 'answer') return { steps, outcome: `It fails: ${action.status}.` };
  const target = action.targets.find(({ weight }) => weight > 0);
  if (!target || 'answer' in target) {
    const says = actionText(status, action);
    const remedy = 'kubectl describe ingress shows what is missing';
    return {
      steps: [...steps, { about: 'service', says, remedy }],
      outcome: `It fails: ${target?.answer.status ?? 500}.`,
    };
  }
  const pool = status.pools[target.pool];
  const endpoints = pool?.ends.map(({ address, port }) => `${address}:${port}`) ?? [];
  const source = pool?.source ?? target.pool;
  if (endpoints.length > 0)
    return {
      steps: [...steps, { about: 'pods', says: `${source} routes to ${endpoints.join(', ')}` }],
      outcome: 'A pod serves the request.',
    };
  const remedy = `kubectl get endpointslices -n ${source.split('/')[0]} shows its endpoints`;
  return {
    steps: [...steps, { about: 'pods', says: `no pod of ${source} is ready`, remedy }],
    outcome: 'It fails: 503.',
  };
}
