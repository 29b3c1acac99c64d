/** Edge table → what HAProxy reads. Pure. */
import type {
  EdgeHost,
  EdgeHttp,
  EdgeListener,
  EdgeRule,
  EdgeTable,
  EdgeTls,
} from '../../../schemas/edge/edge-table.js';
import { CLIENT, LOGGED_HEADERS } from '../requests/request-line.js';
import { BackendBook } from './backend-book.js';
import { BackendNames } from './backend-names.js';
import { certificateList, certificateTexts, overlooksFlaws } from './certificate-files.js';
import { placeText } from './config-text.js';
import { globalLines } from './global-lines.js';
import {
  endedId,
  endedNames,
  endedTls,
  goesByName,
  hasRequests,
  innerPlace,
  passedTcp,
  passedTls,
} from './passed-bytes.js';
import { scopeRules } from './misdirected.js';
import type { ProxyFiles } from './proxy-files.js';
import { ASKED_HOST, type RuleWay, requestRules, wayLines } from './request-rules.js';

/** Of one node. */
export interface EdgePlace {
  /** Where listeners are that name no address. */
  readonly addresses: readonly string[];
  /** Where only this machine's pods reach it. */
  readonly podsAddress?: string | undefined;
  /** Other ports than the table's, as users without root need them. */
  readonly ports?: Readonly<Record<number, number>>;
  /** Where other programs listen, as `placesOf` names it. */
  readonly taken?: ReadonlySet<string>;
  /** PEM with its key, for names that have none. */
  readonly ownCertificate: string;
  /** Whom HAProxy becomes once it has its ports; absent where it isn't started as root. */
  readonly user?: { readonly uid: number; readonly gid: number } | undefined;
}

/** `127.0.0.1:80`: where a listener is on this node for all who reach the node. */
export const placesOf = (
  { address, port }: Pick<EdgeListener, 'address' | 'port'>,
  { addresses, ports }: Pick<EdgePlace, 'addresses' | 'ports'>,
): string[] => (address === undefined ? addresses : [address]).map((one) => placeText(one, ports?.[port] ?? port));

const EVERYWHERE = ['0.0.0.0', '::'];

/** Where it is for pods besides: at the node's port, to which redirects lead, and at the table's, which pods expect. */
export function podPlacesOf(
  { address, port }: EdgeListener,
  { addresses, podsAddress, ports }: Pick<EdgePlace, 'addresses' | 'podsAddress' | 'ports'>,
): string[] {
  if (podsAddress === undefined || address !== undefined) return [];
  const own = ports?.[port] ?? port;
  const isThere = addresses.some((one) => one === podsAddress || EVERYWHERE.includes(one));
  return [...new Set([own, port])].filter((one) => !(isThere && one === own)).map((one) => placeText(podsAddress, one));
}

/** `names`: which backends pools have. Those of the last table, if HAProxy is to go on as it runs. */
export function compileTable(table: EdgeTable, place: EdgePlace, names = new BackendNames()): ProxyFiles {
  const portOf = (port: number) => place.ports?.[port] ?? port;
  const book = new BackendBook(table.pools, portOf, names);
  const lists = new Map<string, ReadonlyMap<string, readonly string[]>>();
  const maps = new Map<string, ReadonlyMap<string, string>>();
  const frontends = table.listeners.flatMap((listener) => {
    const { id, serves } = listener;
    const places = [...placesOf(listener, place), ...podPlacesOf(listener, place)].filter(
      (one) => !place.taken?.has(one),
    );
    if (places.length === 0) return [];
    if (serves.protocol === 'TCP') return passedTcp(id, serves.targets, places, book);
    const bytes =
      serves.protocol === 'TLS' && goesByName(serves) ? bytesOf(id, serves, places, place, book) : undefined;
    for (const [file, map] of bytes?.maps ?? []) maps.set(file, map);
    for (const [file, list] of bytes?.lists ?? []) lists.set(file, list);
    if (bytes && serves.protocol === 'TLS' && !hasRequests(serves)) return bytes.lines;
    if (serves.protocol === 'TLS') lists.set(`${id}.list`, certificateList(withRequests(serves)));
    const scopes = serves.protocol === 'TLS' ? scopeRules(id, serves) : undefined;
    const isHostUsed = (scopes?.lines.length ?? 0) > 0;
    const rules = requestRules(id, serves.hosts, isHostUsed, (rule, host) => wayOf(book, rule, host, portOf));
    for (const [file, map] of [...rules.maps, ...(scopes?.maps ?? [])]) maps.set(file, map);
    return [
      ...(bytes?.lines ?? []),
      `frontend ${id}`,
      ...[
        ...openingLines(
          listener,
          serves,
          bytes ? [`${innerPlace(id, place.ownCertificate)} accept-proxy`] : places,
          portOf(listener.port),
        ),
        ...rules.lines,
        ...(scopes?.lines ?? []),
        ...leavingLines(serves, portOf),
        ...wayLines(rules.maps),
      ].map((line) => `  ${line}`),
    ];
  });
  const missing = book.answer({ status: 404, reason: 'no-route' });
  return {
    lines: [...globalLines(place, missing, table.listeners.some(asksClients)), ...book.sections, ...frontends],
    backends: book.all(),
    maps: new Map([...maps, ...book.maps]),
    certificates: new Map([...certificateTexts(table, place.ownCertificate), ...book.authorities]),
    lists,
  };
}

const withRequests = (serves: EdgeTls): EdgeTls => ({
  ...serves,
  names: serves.names.filter(({ mode }) => mode === 'http'),
});

/** The frontends of connections that aren't requests to the edge. */
function bytesOf(
  id: string,
  serves: EdgeTls,
  places: readonly string[],
  { ownCertificate }: EdgePlace,
  book: BackendBook,
): Pick<ProxyFiles, 'lines' | 'maps' | 'lists'> {
  const passed = passedTls(id, serves, places, ownCertificate, book);
  const names = endedNames(serves);
  if (names.length === 0) return { ...passed, lists: new Map() };
  const ended = endedTls(id, names, ownCertificate, book);
  return {
    lines: [...passed.lines, ...ended.lines],
    maps: new Map([...passed.maps, ...ended.maps]),
    lists: new Map([[`${endedId(id)}.list`, certificateList({ ...serves, names, otherNames: 'refuse' })]]),
  };
}

const ACME_PATH = '/.well-known/acme-challenge/';

function wayOf(
  book: BackendBook,
  rule: EdgeRule | undefined,
  { name, otherwise }: EdgeHost,
  portOf: (port: number) => number,
): RuleWay | undefined {
  if (rule) {
    const { toHttps } = rule;
    return {
      ...book.wayOf(rule, rule.action),
      ...(toHttps && { toHttps: `${toHttps.status}-${portOf(toHttps.port)}` }),
    };
  }
  return otherwise && book.wayOf({ id: `otherwise.${name}`, path: { kind: 'prefix', value: '/' } }, otherwise);
}

/** What a client claims of itself is replaced, and the path is compared without its detours, but forwarded as it came. */
function openingLines(
  { id }: EdgeListener,
  serves: EdgeHttp | EdgeTls,
  places: readonly string[],
  port: number,
): string[] {
  const isTls = serves.protocol === 'TLS';
  const tls = isTls
    ? [
        ` ssl crt-list ${id}.list alpn h2,http/1.1`,
        ...(serves.otherNames === 'refuse' ? ['strict-sni'] : []),
        ...(asksClients({ serves }) ? ['no-tls-tickets'] : []),
        ...(overlooksFlaws(serves) ? ['ca-ignore-err all crt-ignore-err all'] : []),
      ].join(' ')
    : '';
  const scheme = isTls ? 'https' : 'http';
  return [
    ...places.map((one) => `bind ${one}${tls}`),
    'log global', // Backends have none, as they would tell the access log of every pod that comes or goes.
    `tcp-request session set-var-fmt(${CLIENT}) %[src]`,
    ...LOGGED_HEADERS.map((name) => `capture request header ${name} len 256`),
    ...(port === (isTls ? 443 : 80) || !hasRedirects(serves) ? [] : [`http-request set-var(txn.port) str(:${port})`]),
    `http-request set-header X-Forwarded-For %[var(${CLIENT})]`,
    `http-request set-header X-Real-IP %[var(${CLIENT})]`,
    `http-request set-header X-Forwarded-Proto ${scheme}`,
    'http-request set-header X-Forwarded-Host %[req.hdr(host)]',
    `http-request set-header X-Forwarded-Port ${port}`,
    'http-request del-header Forwarded',
    'http-request set-var(txn.path) path',
    'http-request set-var(txn.came) pathq if { path -m sub // /. % }',
    ...straightened.map((line) => `http-request ${line} if { var(txn.came) -m found }`),
  ];
}

/** Whoever was let in for one name could go on with another, so such handshakes are never shortened. */
const asksClients = ({ serves }: Pick<EdgeListener, 'serves'>): boolean =>
  serves.protocol === 'TLS' && serves.names.some(({ clients }) => clients !== undefined);

const hasRedirects = ({ hosts }: EdgeHttp | EdgeTls): boolean =>
  hosts.some(({ rules, otherwise }) =>
    [otherwise, ...rules.map(({ action }) => action)].some((one) => one?.kind === 'redirect'),
  );

/** Few paths have detours, so others are spared this. */
const straightened = [
  'normalize-uri percent-decode-unreserved',
  'normalize-uri path-strip-dot',
  'normalize-uri path-strip-dotdot full',
  'normalize-uri path-merge-slashes',
  'set-var(txn.path) path',
  'set-pathq %[var(txn.came)]',
];

function leavingLines({ protocol, hosts }: EdgeHttp | EdgeTls, portOf: (port: number) => number): string[] {
  const ways = hosts.flatMap(({ rules }) => rules.flatMap(({ toHttps }) => toHttps ?? []));
  const distinct = new Map(
    ways.map(({ status, port }) => [`${status}-${portOf(port)}`, { status, port: portOf(port) }]),
  );
  const redirects = [...distinct].map(([key, { status, port }]) => {
    const shown = port === 443 ? '' : `:${port}`;
    return `http-request redirect code ${status} location 'https://%[${ASKED_HOST}]${shown}%[pathq]' if { var(txn.hit),field(3,|) -m str ${key} } !{ var(txn.path) -m beg ${ACME_PATH} }`;
  });
  return [
    ...(protocol === 'HTTP' ? redirects : []),
    'http-request disable-l7-retry unless { method GET HEAD OPTIONS }', // Others may not be repeated.
  ];
}
