/** What HAProxy has refused of a table, such as a rule with half a regular expression or a certificate with a weak key: the rest is served without it until it is mended. Pure. */
import type { VirtualHost, ProxyRule, RoutingTable } from '../../../networking/proxy/routing-table.js';
import { failClosed } from '../../../networking/proxy/guarded-rules.js';
import { CONFIG_FILE } from './proxy-files.js';

interface Refused {
  /** What people call it. */
  readonly source: string;
  /** The rule as it was; empty for a certificate, since another one has another id. */
  readonly text: string;
}

const HOLDERS_MAX = 5;

export class RefusedParts {
  /** By the ids of rules and certificates. */
  readonly #parts = new Map<string, Refused>();

  get sources(): string[] {
    return Array.from(this.#parts.values(), ({ source }) => source);
  }

  /** Each new try costs a check, so pods that come and go are no reason for one. */
  forgetChanged(table: RoutingTable): void {
    if (this.#parts.size === 0) return;
    const rules = rulesOf(table);
    for (const [id, { text }] of this.#parts) {
      const rule = rules.get(id);
      const isSame = rule ? textOf(table, rule) === text : id in table.certificates;
      if (!isSame) this.#parts.delete(id);
    }
  }

  /** Answers whether the message speaks of anything that wasn't refused before. `config`: what it is about. */
  note(message: string, config: string, table: RoutingTable): boolean {
    const before = this.#parts.size;
    const rules = rulesOf(table);
    for (const id of culpritsIn(message, config.split('\n'))) {
      const rule = rules.get(id);
      if (rule) this.#parts.set(id, { source: rule.source, text: textOf(table, rule) });
      else if (id in table.certificates) this.#parts.set(id, { source: holdersOf(table, id), text: '' });
    }
    return this.#parts.size > before;
  }

  /** A name whose certificate is refused has the node's own. */
  without(table: RoutingTable): RoutingTable {
    if (this.#parts.size === 0) return table;
    const isLeft = (id: string) => !this.#parts.has(id);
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

  /** The path of a refused rule may be the invalid part if it is a regular expression. */
  #served(rule: ProxyRule): ProxyRule[] {
    return this.#parts.has(rule.id) ? failClosed(rule, rule.path.kind !== 'regex') : [rule];
  }
}

const rulesOf = ({ listeners }: RoutingTable): ReadonlyMap<string, ProxyRule> =>
  new Map(
    listeners
      .flatMap(({ serves }): readonly VirtualHost[] => ('hosts' in serves ? serves.hosts : []))
      .flatMap(({ rules }) => rules.map((rule) => [rule.id, rule] as const)),
  );

/** With what it says of its pools: a rule with filters has them in its own backend. */
function textOf({ pools }: RoutingTable, rule: ProxyRule): string {
  const targets = rule.action.kind === 'forward' ? rule.action.targets : [];
  const own = targets.map((target) => 'pool' in target && { ...pools[target.pool], ends: undefined });
  return JSON.stringify([rule, own]);
}

/** HAProxy names all that it finds, each in an alert of its own. What users wrote may stand in one, but behind the place. */
function culpritsIn(message: string, lines: readonly string[]): string[] {
  const alerts = message.split(/^(?=\[)/m).filter((text) => text.startsWith('[ALERT]'));
  return alerts.flatMap((text) => {
    const number = new RegExp(`${CONFIG_FILE}:(\\d+)`).exec(text)?.[1];
    const rule = number === undefined ? undefined : ruleAt(lines.slice(0, Number(number)));
    return rule ?? Array.from(text.matchAll(/SSL Context '([^']+)\.pem'/g), ([, certificate]) => certificate!);
  });
}

/** The rule that the last line is made of: it is written behind it, or is the name of its section. */
function ruleAt(lines: readonly string[]): string | undefined {
  const section = lines.findLast((line) => /^\w/.test(line)) ?? '';
  return / # (\S+)$/.exec(lines.at(-1) ?? '')?.[1] ?? /^(?:backend|userlist) (\S+)\.\w+$/.exec(section)?.[1];
}

/** `certificate of a.example`. */
function holdersOf({ listeners }: RoutingTable, id: string): string {
  const names = listeners.flatMap(({ serves }) => (serves.protocol === 'TLS' ? serves.names : []));
  const held = names.filter((one) => one.certificates?.includes(id)).map(({ name }) => name || 'any other host');
  return `certificate of ${[...new Set(held)].slice(0, HOLDERS_MAX).join(', ')}`;
}
