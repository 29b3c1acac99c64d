/** Formats a node's ingress proxy status as text. Pure. */
import type { VirtualHost, ServerName } from '../../../networking/proxy/routing-table.js';
import type { IngressProxyStatus } from '../../../networking/proxy/ingress-proxy-status.js';
import { actionText, pathText } from '../../../networking/trace/route-text.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { columnsOf } from '../../../server/process/table.js';
import { shellWord } from '../../../schemas/text/shell-word.js';

const ROWS_MAX = 200;
const DAY_MS = 86_400_000;

export function formatProxyStatus(status: IngressProxyStatus, nowMs: number): string[] {
  const { node, places, taken, refused, notes, problem, changedAt } = status;
  const open = Object.values(places).flat();
  const facts: [string, string][] = [
    ['Node', `${node}${open.length > 0 ? `, listening on ${open.join(', ')}` : ', not listening'}`],
    ['Last change', changedAt ?? 'none yet'],
    ...(problem === undefined ? [] : [['Problem', problem] as [string, string]]),
    ...taken.map(({ place, why }): [string, string] => ['Port in use', `${place}: ${why}`]),
    ...notes.map(({ kind, key, message }): [string, string] => ['Warning', `${kind} ${key}: ${message}`]),
    ...refused.map((source): [string, string] => [
      'Not served',
      `${source}: cannot be expressed as an HAProxy configuration`,
    ]),
  ];
  const hosts = hostRows(status);
  const certificates = certificateRows(status, nowMs);
  return [
    ...facts.map(([name, text]) => `${`${name}:`.padEnd(14)}${text}`),
    '',
    ...(hosts.length > 0
      ? columnsOf([['HOST', 'PATH', 'BACKEND', 'SOURCE'], ...hosts.slice(0, ROWS_MAX)])
      : ['No routes are configured.']),
    ...(hosts.length > ROWS_MAX ? [`… and ${hosts.length - ROWS_MAX} more; use -o json to see all`] : []),
    ...(certificates.length > 0 ? ['', ...columnsOf([['CERTIFICATE FOR', 'FROM', 'EXPIRES'], ...certificates])] : []),
    ...openLines(status),
  ];
}

/** Lists each rule once, although the HTTP and HTTPS listeners both have it. */
function hostRows(status: IngressProxyStatus): string[][] {
  const rows = new Map<string, string[]>();
  for (const { name, rules, otherwise } of hostsOf(status)) {
    const host = name || '(any other)';
    for (const { id, path, action, source } of rules)
      rows.set(`${name} ${id}`, [host, pathText(path), actionText(status, action), source]);
    if (otherwise) rows.set(`${name} otherwise`, [host, '(any other)', actionText(status, otherwise), '']);
  }
  return [...rows.values()];
}

const hostsOf = ({ listeners }: IngressProxyStatus): readonly VirtualHost[] =>
  listeners.flatMap(({ serves }) => ('hosts' in serves ? serves.hosts : []));

function certificateRows({ listeners, certificates }: IngressProxyStatus, nowMs: number): string[][] {
  const names = listeners.flatMap(({ serves }): readonly ServerName[] =>
    serves.protocol === 'TLS' ? serves.names : [],
  );
  return names.flatMap(({ name, certificates: ids = [] }) =>
    ids.flatMap((id) => {
      const known = certificates[id];
      return known ? [[name || '(any other)', known.issuer, expiryText(known.notAfter, nowMs)]] : [];
    }),
  );
}

function expiryText(notAfter: string, nowMs: number): string {
  const days = Math.floor((parseTime(notAfter) - nowMs) / DAY_MS);
  const day = notAfter.slice(0, 10);
  return days < 0 ? `${day} (expired)` : `${day}, in ${days} day${days === 1 ? '' : 's'}`;
}

/** Suggests a URL to open. Names under `localhost` resolve to this machine without DNS. */
function openLines(status: IngressProxyStatus): string[] {
  const [listener] = status.listeners.filter(
    ({ id, serves }) => serves.protocol === 'HTTP' && status.places[id]?.length,
  );
  const address = listener && status.places[listener.id]![0];
  if (!address) return [];
  const port = address.endsWith(':80') ? '' : address.slice(address.lastIndexOf(':'));
  const served = hostsOf(status).filter(({ rules }) => rules.length > 0);
  const own = served.find(({ name }) => name === '' || name === 'localhost' || name.endsWith('.localhost'));
  const path = ({ rules }: VirtualHost) =>
    rules.some(({ path: { value } }) => value === '/') ? '/' : rules[0]!.path.value;
  const isLocal = address.startsWith('127.');
  if (own) {
    const host = own.name.replace('*', 'x') || (isLocal ? 'localhost' : address.slice(0, address.lastIndexOf(':')));
    return ['', `Open          http://${host}${port}${path(own)}`];
  }
  const [first] = served;
  return first
    ? [
        '',
        `Try           curl -H 'Host: ${first.name.replace('*', 'x')}' ${shellWord(`http://${address.replace(/:80$/, '')}${path(first)}`)}`,
      ]
    : [];
}
