/** Builds a node's status for `troupe ingress-proxy`. Private keys are left out. */
import { X509Certificate } from 'node:crypto';
import type { RoutingWarning } from '../../networking/proxy/routing-plan.js';
import type { ProxyCertificate, RoutingTable } from '../../networking/proxy/routing-table.js';
import type {
  IngressProxyStatus,
  UnavailableAddress,
  CertificateSummary,
} from '../../networking/proxy/ingress-proxy-status.js';
import { namesIn } from '../../networking/proxy/read-certificate.js';
import { formatTime } from '../../schemas/meta/time.js';
import { listenAddressesOf } from './haproxy/compile-table.js';

interface ProxyState {
  readonly node: string;
  readonly addresses: readonly string[];
  readonly ports?: Readonly<Record<number, number>> | undefined;
  readonly taken: readonly UnavailableAddress[];
  readonly notes: readonly RoutingWarning[];
  readonly refused: readonly string[];
  readonly problem: string | undefined;
  readonly changedMs: number | undefined;
  readonly failing?: IngressProxyStatus['failing'];
}

export function buildIngressProxyStatus(
  { listeners, pools, certificates }: RoutingTable,
  state: ProxyState,
): IngressProxyStatus {
  const { node, taken, notes, refused, problem, changedMs, failing } = state;
  const isOpen = (address: string) => !taken.some((entry) => entry.place === address);
  return {
    node,
    places: Object.fromEntries(
      listeners.map((listener) => [listener.id, listenAddressesOf(listener, state).filter(isOpen)]),
    ),
    taken,
    notes,
    refused,
    problem,
    failing,
    changedAt: changedMs === undefined ? undefined : formatTime(changedMs),
    listeners: withoutPasswords(listeners),
    pools,
    certificates: Object.fromEntries(
      Object.entries(certificates).map(([id, { chain }]) => [id, summarizeCertificate(chain)]),
    ),
  };
}

/** A `{PLAIN}` entry of a password file is the password itself. */
const withoutPasswords = (listeners: RoutingTable['listeners']): RoutingTable['listeners'] =>
  JSON.parse(JSON.stringify(listeners, (key, value: unknown) => (key === 'hash' ? '' : value)));

/** The expiry of each host's certificate, in Unix seconds. */
export function certificateExpiries({ listeners, certificates }: RoutingTable): ReadonlyMap<string, number> {
  const names = listeners.flatMap(({ serves }) => (serves.protocol === 'TLS' ? serves.names : []));
  return new Map(
    names.flatMap(({ name, certificates: [id] = [] }) => {
      const known = id === undefined ? undefined : certificates[id];
      return known ? [[name || '_', expiryOf(known)] as const] : [];
    }),
  );
}

/** Cached, because many hosts may share a certificate and Prometheus scrapes often. */
const expiries = new WeakMap<ProxyCertificate, number>();

function expiryOf(certificate: ProxyCertificate): number {
  const end = expiries.get(certificate) ?? new X509Certificate(certificate.chain).validToDate.getTime() / 1_000;
  expiries.set(certificate, end);
  return end;
}

function summarizeCertificate(chain: string): CertificateSummary {
  const certificate = new X509Certificate(chain);
  const { issuer, validToDate } = certificate;
  return {
    names: namesIn(certificate),
    issuer: /^CN=(.*)$/m.exec(issuer)?.[1] ?? issuer.replaceAll('\n', ', '),
    notAfter: formatTime(validToDate.getTime()),
  };
}
