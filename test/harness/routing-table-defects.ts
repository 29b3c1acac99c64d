/** Lists the defects of an ingress routing table. No user input may produce one. */
import type {
  ProxyAction,
  VirtualHost,
  ProxyListener,
  HostPattern,
  ProxyRule,
  RoutingTable,
  WeightedTarget,
} from '../../networking/proxy/routing-table.js';
import { isHostName, isLine, isToken } from '../../networking/proxy/safe-strings.js';

export function findDefects(table: RoutingTable): string[] {
  return [
    ...textFlaws(table),
    ...table.listeners.flatMap((listener) => listenerFlaws(table, listener)),
    ...repeated(table.listeners.map(({ address = '', port }) => `${address}:${port}`)).map(
      (place) => `two listeners have ${place}`,
    ),
  ];
}

/** Only PEM may contain line breaks. */
function textFlaws({ listeners, pools }: RoutingTable): string[] {
  const plain = Object.entries(pools).map(([id, { trust, ...pool }]) => ({ ...pool, id, name: trust?.name ?? '' }));
  return textsOf([listeners, plain])
    .filter((text) => !isLine(text))
    .map((text) => `${JSON.stringify(text)} has characters that no file may have`);
}

function* textsIn(value: unknown): Generator<string> {
  if (typeof value === 'string') yield value;
  else if (typeof value === 'object' && value !== null) for (const one of Object.values(value)) yield* textsIn(one);
}

const textsOf = (value: unknown): string[] => [...textsIn(value)];

function listenerFlaws(table: RoutingTable, { id, serves }: ProxyListener): string[] {
  const at = (flaws: readonly string[]) => flaws.map((flaw) => `${id}: ${flaw}`);
  if (serves.protocol === 'TCP') return at(targetFlaws(table, serves.targets));
  const names = serves.protocol === 'TLS' ? serves.names : [];
  return at([
    ...nameFlaws(serves.hosts),
    ...nameFlaws(names),
    ...names.flatMap(({ certificates = [], targets = [] }) => [
      ...certificates.filter((one) => !(one in table.certificates)).map((one) => `no certificate ${one}`),
      ...targetFlaws(table, targets),
    ]),
    ...serves.hosts.flatMap((host) => hostFlaws(table, host)),
  ]);
}

function nameFlaws(names: readonly HostPattern[]): string[] {
  return [
    ...names.filter(({ name }) => name && !isHostName(name)).map(({ name }) => `${JSON.stringify(name)} is no host`),
    ...repeated(names.map(({ name, labels }) => `${name || '*'}${labels === 'one' ? ' (one label)' : ''}`)).map(
      (name) => `${name} stands there twice`,
    ),
  ];
}

function hostFlaws(table: RoutingTable, { rules, otherwise }: VirtualHost): string[] {
  return [...rules.flatMap((rule) => ruleFlaws(table, rule)), ...(otherwise ? actionFlaws(table, otherwise) : [])];
}

function ruleFlaws(table: RoutingTable, { id, path, action }: ProxyRule): string[] {
  const isPath = isToken(path.value) && (path.kind === 'regex' || path.value.startsWith('/'));
  return [...(isPath ? [] : [`${id}: ${JSON.stringify(path.value)} is no path`]), ...actionFlaws(table, action)];
}

const actionFlaws = (table: RoutingTable, action: ProxyAction): string[] =>
  action.kind === 'forward' ? targetFlaws(table, action.targets) : [];

const targetFlaws = ({ pools }: RoutingTable, targets: readonly WeightedTarget[]): string[] =>
  targets.flatMap((target) => ('pool' in target && !(target.pool in pools) ? [`no pool ${target.pool}`] : []));

function repeated(texts: readonly string[]): string[] {
  const seen = new Set<string>();
  return texts.filter((text) => seen.size === seen.add(text).size);
}
