/**
 * The ingress proxy's Prometheus metrics. They use ingress-nginx's names, so that its dashboards and alerts keep
 * working.
 */
import type { ProxyAction, VirtualHost, RoutingTable } from '../../../networking/proxy/routing-table.js';
import { type Labels, labelText, metricsText, type Point } from '../../../runtime/metrics/prometheus-text.js';
import { BOUNDS, type RequestCounts, type RuleTimes } from './request-counts.js';

const PREFIX = 'nginx_ingress_controller';
/** For requests that matched no rule. */
const NONE: Labels = { namespace: '', ingress: '', service: '', host: '_', path: '' };

/** `certificateExpiries` holds the expiry of each host's certificate, in Unix seconds. */
export function requestMetrics(
  table: RoutingTable,
  counts: RequestCounts,
  certificateExpiries: ReadonlyMap<string, number>,
): string {
  const rules = labelsByRule(table);
  counts.retainOnly((rule) => rules.has(rule));
  const answers = new Map<string, number>();
  for (const [key, value] of counts.answers) {
    const [rule = '', method = '', status = ''] = key.split(' ');
    const labels = labelText({ ...rules.get(rule), method, status });
    answers.set(labels, (answers.get(labels) ?? 0) + value);
  }
  const points = Array.from(answers, ([labels, value]): Point => ({ labels, value }));
  const expiries = Array.from(certificateExpiries, ([host, value]): Point => ({ labels: labelText({ host }), value }));
  return [
    metricsText([
      {
        name: `${PREFIX}_requests`,
        help: 'The number of requests by rule, method and status.',
        type: 'counter',
        points,
      },
      {
        name: `${PREFIX}_ssl_expire_time_seconds`,
        help: "The expiry time of a host's certificate, in Unix seconds.",
        type: 'gauge',
        points: expiries,
      },
    ]),
    timesText(timesByLabels(counts, rules)),
  ].join('');
}

/** Returns the number of requests for each rule of an Ingress or route, or undefined if the table has no such rule. */
export function countRequests(
  { listeners }: RoutingTable,
  { times }: RequestCounts,
  source: string,
): ReadonlyMap<string, number> | undefined {
  const rules = hostsOf(listeners).flatMap((host) => host.rules.filter((rule) => rule.source === source));
  return rules.length > 0 ? new Map(rules.map(({ id }) => [id, times.get(id)?.count ?? 0])) : undefined;
}

const hostsOf = (listeners: RoutingTable['listeners']): VirtualHost[] =>
  listeners.flatMap(({ serves }) => ('hosts' in serves ? serves.hosts : []));

/** The host is `_` for a rule that several hosts share, since a request could belong to any of them. */
function labelsByRule({ listeners, pools }: RoutingTable): ReadonlyMap<string, Labels> {
  const labels = new Map<string, Labels>([['-', NONE]]);
  for (const { name, rules } of hostsOf(listeners))
    for (const { id, source, path, action } of rules) {
      const [, namespace = '', ingress = ''] = source.split('/');
      const service = serviceOf(pools, action);
      const shown = name || '_';
      const host = (labels.get(id)?.['host'] ?? shown) === shown ? shown : '_';
      labels.set(id, { namespace, ingress, service, host, path: path.value });
    }
  return labels;
}

function serviceOf(pools: RoutingTable['pools'], action: ProxyAction): string {
  const [target] = action.kind === 'forward' ? action.targets : [];
  const source = target && 'pool' in target ? pools[target.pool]?.source : undefined;
  return source?.replace(/^[^/]*\//, '').replace(/:[^:]*$/, '') ?? '';
}

/**
 * Rules with the same labels, such as those that differ only in a header match, are summed: Prometheus rejects
 * duplicate series.
 */
function timesByLabels({ times }: RequestCounts, rules: ReadonlyMap<string, Labels>): ReadonlyMap<string, RuleTimes> {
  const sums = new Map<string, RuleTimes>();
  for (const [rule, histogram] of times) {
    const labels = labelText(rules.get(rule)!);
    const before = sums.get(labels);
    sums.set(labels, before ? sumOf(before, histogram) : histogram);
  }
  return sums;
}

const sumOf = (a: RuleTimes, b: RuleTimes): RuleTimes => ({
  count: a.count + b.count,
  seconds: a.seconds + b.seconds,
  bytes: a.bytes + b.bytes,
  within: a.within.map((count, index) => count + b.within[index]!),
});

function timesText(times: ReadonlyMap<string, RuleTimes>): string {
  if (times.size === 0) return '';
  const name = `${PREFIX}_request_duration_seconds`;
  const lines = Array.from(times, ([labels, histogram]) => ruleText(name, labels, histogram));
  const sent = Array.from(times, ([labels, { bytes }]) => `${PREFIX}_response_size_sum{${labels}} ${bytes}\n`);
  return [
    `# HELP ${name} The time from the complete request to the complete response.\n# TYPE ${name} histogram\n`,
    ...lines,
    `# HELP ${PREFIX}_response_size_sum The total size of responses in bytes.\n# TYPE ${PREFIX}_response_size_sum counter\n`,
    ...sent,
  ].join('');
}

function ruleText(name: string, labels: string, { count, seconds, within }: RuleTimes): string {
  let sum = 0;
  const buckets = BOUNDS.map((bound, index) => `${name}_bucket{${labels},le="${bound}"} ${(sum += within[index]!)}\n`);
  return `${buckets.join('')}${name}_bucket{${labels},le="+Inf"} ${count}\n${name}_sum{${labels}} ${seconds}\n${name}_count{${labels}} ${count}\n`;
}
