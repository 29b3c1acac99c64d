/**
 * Collects the HAProxy backends that a routing table needs, creating each when a rule first uses it. Rules without
 * filters share the backend of their pool.
 */
import { hash } from 'node:crypto';
import type { AuthServer, ProxyFilters } from '../../../networking/proxy/proxy-filters.js';
import type { BackendPool, PoolTimeouts } from '../../../networking/proxy/backend-pool.js';
import type {
  ProxyAction,
  DirectResponse,
  PathMatch,
  RoutingTable,
  WeightedTarget,
} from '../../../networking/proxy/routing-table.js';
import type { BackendNames } from './backend-names.js';
import type { ProxyNodeContext } from './compile-table.js';
import { hexOf, isName, quoted, errorResponseRule } from './config-text.js';
import { splitOf } from './drawn-backends.js';
import { externalAuthBackend } from './external-auth-backend.js';
import { filterLines } from './filter-lines.js';
import { SUBREQUEST_SOCKET } from './forward-auth-lines.js';
import { headerLines } from './header-lines.js';
import { innerSocketAddress } from './tcp-frontends.js';
import type { ProxyBackend, ProxyServer } from './proxy-files.js';
import type { RuleRoute } from './request-rules.js';
import { caFile, serversOf } from './pool-servers.js';
import { redirectLines } from './rewrite-lines.js';
import { SharedSections } from './shared-sections.js';

/** The origin of an action: a rule, or a host's default when none of its rules match. */
export interface ActionSource {
  readonly id: string;
  readonly path: PathMatch;
  readonly filters?: ProxyFilters | undefined;
}

const MESSAGES: Readonly<Record<DirectResponse['status'], string>> = {
  404: 'No route matches this host and path.',
  500: 'The backend of this route does not exist or is not valid.',
  503: 'The Service of this route is missing or has no ready endpoints.',
};
const CLOSED_MESSAGE = 'This site is closed because an access rule cannot be enforced. See the events of its Ingress.';

/** The longest that HAProxy accepts, about 24 days. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;
/** The defaults of global-lines.ts. */
const [SERVER_TIMEOUT_MS, TUNNEL_TIMEOUT_MS] = [60_000, 3_600_000];

/** For a connect timeout that includes a TLS handshake, which needs the pod's CPU, or a path through the internet. */
const SLOW_CONNECT_MS = 5_000;

const NO_TARGET: DirectResponse = { status: 500, reason: 'no-target' };

export class BackendRegistry {
  private readonly backends = new Map<string, ProxyBackend>();
  readonly shared = new SharedSections();
  /** CA certificates in PEM, by file name. */
  readonly cas = new Map<string, string>();

  constructor(
    private readonly pools: RoutingTable['pools'],
    private readonly portOf: (port: number) => number,
    private readonly names: BackendNames,
    private readonly context: Pick<ProxyNodeContext, 'ownCertificate' | 'nameservers'>,
  ) {}

  /** Returns all backends, including the spare ones. Call it after all rules have been added. */
  all(): ReadonlyMap<string, ProxyBackend> {
    const spare = this.names
      .spare()
      .map(({ name, ...ownership }): [string, ProxyBackend] => [
        name,
        { ...ownership, lines: PLAIN_LINES, servers: new Map() },
      ]);
    return new Map([...this.backends, ...spare]);
  }

  routeOf(source: ActionSource, action: ProxyAction): Pick<RuleRoute, 'backend' | 'split'> {
    if (action.kind === 'answer') return { backend: this.#filteredAnswer(source, 'answer', action) };
    if (action.kind === 'redirect') {
      const lines = redirectLines(source.path, action, this.portOf);
      return { backend: this.#own(`${source.id}.redirect`, source, { lines, servers: new Map() }, action.location) };
    }
    const targets = action.targets.filter(({ weight }) => weight > 0);
    return (
      weightedTargetsOf(targets, (target, index) => this.#target(source, target, index)) ?? {
        backend: this.#filteredAnswer(source, 'answer', NO_TARGET),
      }
    );
  }

  /** Routes raw TCP connections. A target without a pool gets a backend without servers. */
  tcp(targets: readonly WeightedTarget[]): Pick<RuleRoute, 'backend' | 'split'> {
    return (
      weightedTargetsOf(
        targets.filter(({ weight }) => weight > 0),
        (target) => this.#tcpBackend(target),
      ) ?? { backend: this.#tcpBackend() }
    );
  }

  #tcpBackend(target?: WeightedTarget): string {
    const id = target && 'pool' in target ? target.pool : 'none';
    const pool = this.pools[id];
    this.backends.set(`tcp.${id}`, {
      lines: [],
      servers: pool ? serversOf(id, pool) : new Map(),
      pool: id,
      isTcp: true,
    });
    return `tcp.${id}`;
  }

  /** A backend that loops back into HAProxy itself. */
  inner(listener: string, place: string): string {
    const server: ProxyServer = { place, options: 'send-proxy-v2', weight: 1 };
    this.backends.set(`${listener}.inner`, { lines: [], servers: new Map([['own', server]]), isTcp: true });
    return `${listener}.inner`;
  }

  answer({ status, reason }: DirectResponse): string {
    const shown = isName(reason) ? reason : 'refused';
    const name = `answer.${status}.${shown}`;
    this.backends.set(name, { lines: [answerLine(status, shown)], servers: new Map() });
    return name;
  }

  #target(source: ActionSource, target: WeightedTarget, index: number): string {
    const pool = 'pool' in target ? this.pools[target.pool] : undefined;
    const own = target.filters;
    const more = [...headerLines('request', own?.requestHeaders), ...headerLines('response', own?.responseHeaders)];
    if (!('pool' in target) || !pool)
      return this.#filteredAnswer(source, String(index), 'answer' in target ? target.answer : NO_TARGET, more);
    if (!source.filters && !own) {
      const name = isPlain(pool) ? this.names.nameOf(target.pool) : `pool.${target.pool}`;
      if (!this.backends.has(name)) this.backends.set(name, this.#backendOf(target.pool, pool));
      return name;
    }
    const { lines, ...rest } = this.#backendOf(target.pool, pool);
    const filters = { ...source.filters, ...(own?.host && { host: own.host }), ...(own?.path && { path: own.path }) };
    return this.#own(`${source.id}.${index}`, { ...source, filters }, { ...rest, lines: [...more, ...lines] });
  }

  /** The proxy's own errors pass the rule's filters too: its checks come first, and its response headers are set. */
  #filteredAnswer(source: ActionSource, suffix: string, answer: DirectResponse, more: readonly string[] = []): string {
    const plain = this.answer(answer);
    if (!source.filters && more.length === 0) return plain;
    const lines = [...more, ...this.backends.get(plain)!.lines];
    return this.#own(`${source.id}.${suffix}`, source, { lines, servers: new Map() });
  }

  /** A backend that applies the rule's filters first. `location` is the template of its redirect, if any. */
  #own(name: string, { path, filters = {} }: ActionSource, backend: ProxyBackend, location?: string): string {
    const authSocket = filters.forwardAuth ? this.#authSocket(filters.forwardAuth.server) : '';
    const lines = filterLines(this.shared, { name, path, filters, authSocket, location });
    this.backends.set(name, { ...backend, lines: [...lines, ...backend.lines] });
    return name;
  }

  /** Each authentication server has a frontend on an abstract socket, to which the Lua script connects. */
  #authSocket(server: AuthServer): string {
    if (server.kind === 'local') return innerSocketAddress(SUBREQUEST_SOCKET, this.context.ownCertificate);
    const name = `auth:${hash('sha256', JSON.stringify(server)).slice(0, 16)}`;
    const socket = innerSocketAddress(name.replace(':', '-'), this.context.ownCertificate);
    const { lines, ...backend } =
      server.kind === 'external'
        ? externalAuthBackend(this.shared, server, this.context.nameservers ?? [])
        : this.#backendOf(server.pool, this.pools[server.pool] ?? { source: '', protocol: 'http', ends: [] });
    const patience = server.kind === 'external' ? timeoutLines({ connectMs: SLOW_CONNECT_MS }) : [];
    // Each authentication request is the first of its connection, which by default never reuses one to the server.
    this.backends.set(name, { ...backend, lines: [...lines, ...patience, 'http-reuse always'] });
    this.shared.sections.set(`frontend ${name}:in`, [
      `bind ${socket} accept-proxy`,
      'option accept-invalid-http-request',
      'http-request disable-l7-retry unless { method GET HEAD OPTIONS }',
      `default_backend ${name}`,
    ]);
    return socket;
  }

  #backendOf(id: string, pool: BackendPool): ProxyBackend {
    const { protocol, timeouts = {}, affinity, trust } = pool;
    if (trust?.authorities) this.cas.set(caFile(id), trust.authorities);
    return {
      pool: id,
      lines: [
        ...PLAIN_LINES,
        ...timeoutLines(protocol === 'https' ? { connectMs: SLOW_CONNECT_MS, ...timeouts } : timeouts),
        ...(affinity ? [cookieLine(affinity)] : []),
        ...(trust?.names ? [namesLine(trust.names)] : []),
      ],
      servers: serversOf(id, pool),
      ...(affinity && { isFixed: true }),
    };
  }
}

/** Returns undefined if there is no target. */
function weightedTargetsOf(
  targets: readonly WeightedTarget[],
  backendOf: (target: WeightedTarget, index: number) => string,
): Pick<RuleRoute, 'backend' | 'split'> | undefined {
  const backends = targets.map(backendOf);
  if (backends.length < 2) return backends[0] === undefined ? undefined : { backend: backends[0] };
  const weights = targets.map(({ weight }) => weight);
  return { backend: backends[0]!, split: splitOf(backends, weights) };
}

const answerLine = (status: DirectResponse['status'], reason: string): string =>
  errorResponseRule(status, reason, reason === 'closed' ? CLOSED_MESSAGE : MESSAGES[status]);

/** HAProxy has one idle timeout for both directions, so the send timeout counts only without a read timeout. */
function timeoutLines({ connectMs, readMs, sendMs, requestMs }: PoolTimeouts): string[] {
  const bounded = (ms: number) => Math.min(ms || TIMEOUT_MS_MAX, TIMEOUT_MS_MAX);
  const idleMs = readMs ?? (sendMs === undefined ? undefined : Math.max(bounded(sendMs), SERVER_TIMEOUT_MS));
  const limits = [idleMs, requestMs].filter((ms) => ms !== undefined).map(bounded);
  const serverMs = Math.min(...limits);
  return [
    ...(connectMs === undefined ? [] : [`timeout connect ${bounded(connectMs)}ms`]),
    ...(limits.length > 0 ? [`timeout server ${serverMs}ms`] : []),
    ...(limits.length > 0 && serverMs > TUNNEL_TIMEOUT_MS ? [`timeout tunnel ${serverMs}ms`] : []),
  ];
}

/** A stopping worker reports zero servers even though it has some. */
const PLAIN_LINES = [`${answerLine(503, 'no-endpoints')} if { nbsrv eq 0 } !{ stopping }`];

const isPlain = ({ protocol, timeouts, affinity, trust }: BackendPool): boolean =>
  protocol !== 'https' && !timeouts && !affinity && !trust;

/** The DER tags of subject alternative names, which are encoded as tag, length and text (RFC 5280, GeneralName). */
const NAME_KINDS = { host: 0x82, uri: 0x86 } as const;

/** HAProxy itself verifies only one name, and exposes the certificate only when the response arrives. */
function namesLine(names: NonNullable<NonNullable<BackendPool['trust']>['names']>): string {
  const found = names.map(({ kind, value }) => {
    const length = value.length < 128 ? [value.length] : [0x81, value.length];
    return `${Buffer.from([NAME_KINDS[kind], ...length])
      .toString('hex')
      .toUpperCase()}${hexOf(value)}`;
  });
  return `http-response deny deny_status 502 unless { ssl_s_der,hex -m sub ${found.join(' ')} }`;
}

/** These attributes follow HAProxy's own, and override them. */
function cookieLine(affinity: NonNullable<BackendPool['affinity']>): string {
  const { cookie, path, domain, maxAgeSeconds, isSecure, sameSite } = affinity;
  const attributes = [
    ...(path ? [`Path=${path}`] : []),
    ...(domain ? [`Domain=${domain}`] : []),
    ...(maxAgeSeconds === undefined ? [] : [`Max-Age=${maxAgeSeconds}`]),
    ...(isSecure ? ['Secure'] : []),
    ...(sameSite ? [`SameSite=${sameSite}`] : []),
  ];
  return [
    `cookie ${quoted(cookie)} insert indirect httponly`,
    ...attributes.map((attribute) => `attr ${quoted(attribute)}`),
  ].join(' ');
}
