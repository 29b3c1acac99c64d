/**
 * Frontends that forward raw connections to endpoints: TLS, routed by the server name in the ClientHello, and plain
 * TCP.
 */
import { createHash } from 'node:crypto';
import type { ServerName, WeightedTarget, TlsService } from '../../../networking/proxy/routing-table.js';
import type { BackendRegistry } from './backend-registry.js';
import { drawLines, type Split } from './drawn-backends.js';

export interface TcpFrontend {
  readonly lines: readonly string[];
  readonly maps: ReadonlyMap<string, ReadonlyMap<string, string>>;
}

/** How long to wait for the ClientHello. */
const HELLO = '5s';

/**
 * The abstract socket of an inner frontend. Abstract socket names are shared by the whole machine, so they include a
 * hash that identifies this proxy.
 */
export const innerSocketAddress = (listener: string, ownCertificate: string): string =>
  `abns@troupe-${createHash('sha256').update(ownCertificate).digest('hex').slice(0, 16)}-${listener}`;

/** Whether HAProxy must read the server name to decide how to handle a connection. */
export const goesByName = ({ names }: TlsService): boolean => names.some(({ mode }) => mode !== 'http');

/** Whether the listener may receive HTTP requests. */
export const hasRequests = ({ names, otherNames }: TlsService): boolean =>
  otherNames === 'serve' || names.some(({ mode }) => mode === 'http');

const isEnded = ({ mode }: ServerName): boolean => mode === 'tcp';

/** The names for which TLS is terminated and the decrypted bytes are forwarded. */
export const terminatedNames = ({ names }: TlsService): readonly ServerName[] => names.filter(isEnded);

/**
 * The outer frontend of a TLS listener. Connections that are not passed through go to an inner frontend, with the
 * client's address. For `ownCertificate`, see `innerSocketAddress`.
 */
export function passedTls(
  listener: string,
  serves: TlsService,
  addresses: readonly string[],
  ownCertificate: string,
  registry: BackendRegistry,
): TcpFrontend {
  const backends = new WeightedBackends(registry);
  const inner = (name: string) => registry.inner(name, innerSocketAddress(name, ownCertificate));
  const routeOf = (name: ServerName) => {
    if (name.mode === 'passthrough') return backends.nameOf(name.targets ?? []);
    return inner(isEnded(name) ? terminatedId(listener) : listener);
  };
  const isHello = '{ req.ssl_hello_type 1 }';
  const found = routesByName(`${listener}.passed`, serves.names, routeOf, 'req.ssl_sni', isHello);
  return {
    lines: [
      `frontend ${listener}.passed from tcp`,
      ...addresses.map((address) => `  bind ${address}`),
      `  tcp-request inspect-delay ${HELLO}`,
      ...found.lines,
      ...backends.lines(isHello),
      `  tcp-request content accept if ${isHello}`,
      '  use_backend %[var(txn.backend)] if { var(txn.backend) -m found }',
      `  default_backend ${hasRequests(serves) ? inner(listener) : backends.nameOf([])}`,
    ],
    maps: found.maps,
  };
}

export const terminatedId = (listener: string): string => `${listener}.ended`;

/** The frontend that terminates TLS and forwards the decrypted bytes. */
export function terminatedTls(
  listener: string,
  names: readonly ServerName[],
  ownCertificate: string,
  registry: BackendRegistry,
): TcpFrontend {
  const id = terminatedId(listener);
  const backends = new WeightedBackends(registry);
  const isReady = '{ always_true }';
  const found = routesByName(id, names, ({ targets = [] }) => backends.nameOf(targets), 'ssl_fc_sni', isReady);
  return {
    lines: [
      `frontend ${id} from tcp`,
      `  bind ${innerSocketAddress(id, ownCertificate)} accept-proxy ssl crt-list ${id}.list`,
      ...found.lines,
      ...backends.lines(isReady),
      '  use_backend %[var(txn.backend)] if { var(txn.backend) -m found }',
      `  default_backend ${backends.nameOf([])}`,
    ],
    maps: found.maps,
  };
}

/** The most specific name wins. `sni` is the HAProxy fetch for the connection's server name. */
function routesByName(
  id: string,
  names: readonly ServerName[],
  routeOf: (name: ServerName) => string,
  sni: string,
  isReady: string,
): TcpFrontend {
  const file = (name: string) => `${id}-${name}.map`;
  const [exact, oneLabel, below] = Array.from({ length: 3 }, () => new Map<string, string>());
  for (const name of names.toSorted((a, b) => b.name.length - a.name.length)) {
    if (!name.name) continue;
    const map = name.name.startsWith('*') ? (name.labels === 'any' ? below! : oneLabel!) : exact!;
    map.set(name.name.replace('*', ''), routeOf(name));
  }
  const isOpen = `if ${isReady} !{ var(txn.backend) -m found }`;
  const lookup = (converters: string, name: string) =>
    `  tcp-request content set-var(txn.backend) ${sni},lower${converters}(${file(name)}) ${isOpen}`;
  const any = names.find(({ name, mode }) => name === '' && mode !== 'http');
  return {
    lines: [
      lookup(',map_str', 'exact'),
      lookup(",regsub('^[^.]+',''),map_str", 'one'),
      lookup(',map_end', 'any'),
      ...(any ? [`  tcp-request content set-var(txn.backend) str(${routeOf(any)}) ${isOpen}`] : []),
    ],
    maps: new Map([
      [file('exact'), exact!],
      [file('one'), oneLabel!],
      [file('any'), below!],
    ]),
  };
}

export function passedTcp(
  listener: string,
  targets: readonly WeightedTarget[],
  addresses: readonly string[],
  registry: BackendRegistry,
): string[] {
  const backends = new WeightedBackends(registry);
  const way = backends.nameOf(targets);
  return [
    `frontend ${listener} from tcp`,
    ...addresses.map((address) => `  bind ${address}`),
    `  tcp-request content set-var(txn.backend) str(${way})`,
    ...backends.lines('{ always_true }'),
    '  use_backend %[var(txn.backend)]',
  ];
}

/** The backends for TCP connections. If a name has several, each connection picks one at random by weight. */
class WeightedBackends {
  readonly #splits = new Map<string, Split>();

  constructor(private readonly registry: BackendRegistry) {}

  nameOf(targets: readonly WeightedTarget[]): string {
    const { backend, split } = this.registry.tcp(targets);
    if (!split) return backend;
    const name = `drawn.${this.#splits.size}`;
    this.#splits.set(name, split);
    return name;
  }

  lines(isReady: string): string[] {
    if (this.#splits.size === 0) return [];
    const draws = [...this.#splits].flatMap(([name, split]) => drawLines(`{ var(txn.drawn) -m str ${name} }`, split));
    return [`tcp-request content set-var(txn.drawn) var(txn.backend) if ${isReady}`, ...draws].map(
      (line) => `  ${line}`,
    );
  }
}
