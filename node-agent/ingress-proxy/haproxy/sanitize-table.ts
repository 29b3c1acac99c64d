/**
 * Drops the parts of a routing table that could be misinterpreted in HAProxy's files. The code that builds tables
 * checks this too, but the driver does not rely on that.
 */
import { isIP } from 'node:net';
import { canonicalPathMatch } from '../../../networking/proxy/canonical-path.js';
import type {
  VirtualHost,
  ProxyListener,
  PathMatch,
  ProxyRule,
  RoutingTable,
} from '../../../networking/proxy/routing-table.js';
import type { BackendPool } from '../../../networking/proxy/backend-pool.js';
import { isHostName, isLine, isToken } from '../../../networking/proxy/safe-strings.js';
import { failClosed } from '../../../networking/proxy/guarded-rules.js';
import { isName } from './config-text.js';
import { stepCostOf } from './pattern-cost.js';

export interface SanitizedTable {
  readonly table: RoutingTable;
  /** Descriptions of the dropped parts, for users. */
  readonly refused: readonly string[];
}

export function sanitizeTable(table: RoutingTable): SanitizedTable {
  const refused: string[] = [];
  const unbounded = new Set<string>();
  const keep = <Part>(parts: readonly Part[], isSafe: (part: Part) => boolean, nameOf: (part: Part) => string) =>
    parts.filter((part) => {
      if (isSafe(part)) return true;
      refused.push(JSON.stringify(nameOf(part)));
      return false;
    });
  const hostsOf = (hosts: readonly VirtualHost[]): VirtualHost[] =>
    keep(hosts, isSafeHost, ({ name }) => name).map((host) => ({
      ...host,
      rules: host.rules.flatMap((rule) => {
        const [safe] = keep([rule], isSafeRule, ({ source, path }) => `${source} ${path.value}`);
        if (safe && patternsOf(safe).every(stepCostOf)) return [{ ...safe, path: canonicalPathMatch(safe.path) }];
        if (safe) unbounded.add(safe.source);
        return isName(rule.id) ? failClosed(rule, safe !== undefined && safe.path.kind !== 'regex') : [];
      }),
    }));
  const listeners = keep(
    table.listeners,
    ({ id }) => isName(id),
    ({ id }) => id,
  ).map((listener): ProxyListener => {
    const { serves } = listener;
    if (serves.protocol === 'TCP') return listener;
    if (serves.protocol === 'HTTP') return { ...listener, serves: { ...serves, hosts: hostsOf(serves.hosts) } };
    const names = keep(serves.names, isSafeHost, ({ name }) => name);
    return { ...listener, serves: { ...serves, names, hosts: hostsOf(serves.hosts) } };
  });
  const pools = keep(Object.entries(table.pools), isSafePool, ([, { source }]) => source);
  const certificates = keep(
    Object.entries(table.certificates),
    ([id]) => isName(id),
    ([id]) => id,
  );
  return {
    table: { listeners, pools: Object.fromEntries(pools), certificates: Object.fromEntries(certificates) },
    refused: [...refused, ...unbounded],
  };
}

const isSafeHost = ({ name }: { readonly name: string }): boolean => name === '' || isHostName(name);

const isSafeRule = (rule: ProxyRule): boolean => isName(rule.id) && isSafePath(rule.path) && hasOnlyLines(rule);

const patternsOf = ({ path, headers = [], query = [], cookies = [], filters }: ProxyRule): string[] =>
  [path, ...headers, ...query, ...cookies]
    .flatMap(({ kind, value }) => (kind === 'regex' ? value : []))
    .concat(filters?.clientCertificate?.subject ?? []);

const isSafePath = ({ kind, value }: PathMatch): boolean =>
  isToken(value) && (kind === 'regex' || value.startsWith('/'));

export const isSafePool = ([id, pool]: [string, BackendPool]): boolean =>
  isName(id) &&
  pool.ends.every(({ address }) => isIP(address) !== 0) &&
  hasOnlyLines(pool.affinity ?? {}) &&
  (pool.trust === undefined || isHostName(pool.trust.name));

/** Checks all nested strings. */
function hasOnlyLines(part: unknown): boolean {
  if (typeof part === 'string') return isLine(part);
  return typeof part !== 'object' || part === null || Object.values(part).every(hasOnlyLines);
}
