/**
 * Tracks the parts of a table that HAProxy rejected, such as a rule with an invalid regular expression or a certificate
 * with a weak key. The rest is served without them until they are fixed.
 */
import type { VirtualHost, ProxyRule, RoutingTable } from '../../../networking/proxy/routing-table.js';
import { failClosed } from '../../../networking/proxy/guarded-rules.js';
import { CONFIG_FILE } from './proxy-files.js';

interface Refused {
  /** A description for users. */
  readonly source: string;
  /** The rejected rule as JSON. Empty for a certificate, since a changed one has a new id. */
  readonly text: string;
}

const HOLDERS_MAX = 5;

export class RejectedEntries {
  /** Keyed by rule or certificate id. */
  readonly #entries = new Map<string, Refused>();

  get sources(): string[] {
    return Array.from(this.#entries.values(), ({ source }) => source);
  }

  /** Retries the parts that changed. Each retry costs a configuration check, so endpoint changes do not count. */
  forgetChanged(table: RoutingTable): void {
    if (this.#entries.size === 0) return;
    const rules = rulesOf(table);
    for (const [id, { text }] of this.#entries) {
      const rule = rules.get(id);
      const isSame = rule ? textOf(table, rule) === text : id in table.certificates;
      if (!isSame) this.#entries.delete(id);
    }
  }

  /** Records the parts that HAProxy's error `message` about `config` blames. Returns whether any is new. */
  record(message: string, config: string, table: RoutingTable): boolean {
    const before = this.#entries.size;
    const rules = rulesOf(table);
    for (const id of findRejectedEntries(message, config.split('\n'))) {
      const rule = rules.get(id);
      if (rule) this.#entries.set(id, { source: rule.source, text: textOf(table, rule) });
      else if (id in table.certificates) this.#entries.set(id, { source: holdersOf(table, id), text: '' });
    }
    return this.#entries.size > before;
  }

  /** Removes the rejected parts. A name whose certificate was rejected gets the node's self-signed one. */
  without(table: RoutingTable): RoutingTable {
    if (this.#entries.size === 0) return table;
    const isLeft = (id: string) => !this.#entries.has(id);
    const left = (hosts: readonly VirtualHost[]) =>
      hosts.map((host) => ({ ...host, rules: host.rules.flatMap((rule) => this.#served(rule)) }));
    const listeners = table.listeners.map((listener) => {
      const { serves } = listener;
      if (serves.protocol === 'TCP') return listener;
      const hosts = left(serves.hosts);
      if (serves.protocol === 'HTTP') return { ...listener, serves: { ...serves, hosts } };
      const names = serves.names.map(({ certificates, ...name }) => ({
        ...name,
        ...(certificates && { certificates: certificates.filter(isLeft) }),
      }));
      return { ...listener, serves: { ...serves, hosts, names } };
    });
    const certificates = Object.fromEntries(Object.entries(table.certificates).filter(([id]) => isLeft(id)));
    return { ...table, listeners, certificates };
  }

  /** If a rejected rule's path is a regular expression, it may be the invalid part. */
  #served(rule: ProxyRule): ProxyRule[] {
    return this.#entries.has(rule.id) ? failClosed(rule, rule.path.kind !== 'regex') : [rule];
  }
}

const rulesOf = ({ listeners }: RoutingTable): ReadonlyMap<string, ProxyRule> =>
  new Map(
    listeners
      .flatMap(({ serves }): readonly VirtualHost[] => ('hosts' in serves ? serves.hosts : []))
      .flatMap(({ rules }) => rules.map((rule) => [rule.id, rule] as const)),
  );

/** Includes the settings of the rule's pools, because a rule with filters has them in its own backend. */
function textOf({ pools }: RoutingTable, rule: ProxyRule): string {
  const targets = rule.action.kind === 'forward' ? rule.action.targets : [];
  const own = targets.map((target) => 'pool' in target && { ...pools[target.pool], ends: undefined });
  return JSON.stringify([rule, own]);
}

/** HAProxy reports each error in its own alert. User text may appear in an alert, but only after the location. */
function findRejectedEntries(message: string, lines: readonly string[]): string[] {
  const alerts = message.split(/^(?=\[)/m).filter((text) => text.startsWith('[ALERT]'));
  return alerts.flatMap((text) => {
    const number = new RegExp(`${CONFIG_FILE}:(\\d+)`).exec(text)?.[1];
    const rule = number === undefined ? undefined : ruleAt(lines.slice(0, Number(number)));
    return rule ?? Array.from(text.matchAll(/SSL Context '([^']+)\.pem'/g), ([, certificate]) => certificate!);
  });
}

/** Finds the rule that generated the last line, from its trailing comment or the name of its section. */
function ruleAt(lines: readonly string[]): string | undefined {
  const section = lines.findLast((line) => /^\w/.test(line)) ?? '';
  return / # (\S+)$/.exec(lines.at(-1) ?? '')?.[1] ?? /^(?:backend|userlist) (\S+)\.\w+$/.exec(section)?.[1];
}

/** `certificate of a.example`. */
function holdersOf({ listeners }: RoutingTable, id: string): string {
  const names = listeners.flatMap(({ serves }) => (serves.protocol === 'TLS' ? serves.names : []));
  const held = names.filter((entry) => entry.certificates?.includes(id)).map(({ name }) => name || 'any other host');
  return `certificate of ${[...new Set(held)].slice(0, HOLDERS_MAX).join(', ')}`;
}
