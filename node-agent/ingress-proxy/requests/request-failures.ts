/** Works out from a line of the access log and the routing table why a request has failed. Pure. */
import type { BackendPool } from '../../../networking/proxy/backend-pool.js';
import type { FailingRoute, Symptom } from '../../../networking/proxy/failing-routes.js';
import type { ProxyRule, RoutingTable, WeightedTarget } from '../../../networking/proxy/routing-table.js';
import type { SeenRequest } from './request-line.js';

export type Failure = Pick<FailingRoute, 'status' | 'symptom' | 'backend'>;

export interface ServedRule {
  readonly rule: ProxyRule;
  readonly url: string;
}

/** By rule id. A rule that redirects to HTTPS has its HTTPS URL. */
export function indexRules(
  { listeners }: RoutingTable,
  ports: Readonly<Record<number, number>> | undefined,
): ReadonlyMap<string, ServedRule> {
  const index = new Map<string, ServedRule>();
  for (const { port, serves } of listeners) {
    if (serves.protocol === 'TCP') continue;
    const [scheme, usualPort] = serves.protocol === 'TLS' ? ['https', 443] : ['http', 80];
    const actualPort = ports?.[port] ?? port;
    const suffix = actualPort === usualPort ? '' : `:${actualPort}`;
    for (const { name, rules } of serves.hosts) {
      const origin = `${scheme}://${name.replace('*', 'www') || 'localhost'}${suffix}`;
      for (const rule of rules) {
        const isPreferred = !index.has(rule.id) || (scheme === 'https' && rule.toHttps !== undefined);
        if (isPreferred) index.set(rule.id, { rule, url: origin + rule.path.value });
      }
    }
  }
  return index;
}

const targetsOf = ({ action }: ProxyRule): readonly WeightedTarget[] =>
  action.kind === 'forward' ? action.targets.filter(({ weight }) => weight > 0) : [];

const poolsOf = (rule: ProxyRule, pools: RoutingTable['pools']): BackendPool[] =>
  targetsOf(rule).flatMap((target) => ('pool' in target && pools[target.pool]) || []);

/** Differs between two tables if the rule's requests may fare differently. */
export const backendsTextOf = (rule: ProxyRule, pools: RoutingTable['pools']): string =>
  JSON.stringify([rule.action, rule.filters, poolsOf(rule, pools)]);

/**
 * For a request with a status of 500 or higher. Returns undefined if that is no sign of a broken route: the client has
 * exceeded a limit, or the Service has no endpoints, which is judged by its pods.
 */
export function failureOf(request: SeenRequest, rule: ProxyRule, pools: RoutingTable['pools']): Failure | undefined {
  const { server, termination } = request;
  const status = Math.min(Number(request.status), 599);
  if (!server) {
    const reason = ownReasonOf(rule, status);
    return reason === undefined ? undefined : { status, symptom: 'proxy', backend: reason };
  }
  const pool = poolOfServer(server, poolsOf(rule, pools));
  return pool && { status, symptom: symptomOf(termination, pool), backend: pool.source };
}

function ownReasonOf(rule: ProxyRule, status: number): string | undefined {
  if (rule.action.kind === 'answer') return rule.action.reason;
  const answers = targetsOf(rule).flatMap((target) => ('answer' in target ? target.answer : []));
  const answer = answers.find((one) => one.status === status);
  return answer?.reason ?? (status === 500 && rule.filters?.forwardAuth ? 'auth-failed' : undefined);
}

/** A server is named after its endpoint, with a suffix for some protocols. */
function poolOfServer(server: string, pools: readonly BackendPool[]): BackendPool | undefined {
  if (pools.length === 1) return pools[0];
  const [endpoint] = server.split('-');
  return pools.find(({ ends }) => ends.some(({ address, port }) => `${address}:${port}` === endpoint));
}

/** HAProxy's termination state is who ended the request (`S` the server, `s` its timeout), and in which phase. */
function symptomOf([actor, phase]: string, { protocol }: BackendPool): Symptom {
  if (phase === 'C' && actor === 'S') return protocol === 'https' ? 'handshake' : 'refused';
  if (phase === 'C') return 'unreachable';
  if (phase === 'H') return actor === 'S' || actor === 'P' ? 'broken' : 'timeout';
  return 'application';
}
