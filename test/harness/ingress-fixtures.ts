/** Builds Ingresses and Services in the form in which the ingress proxy receives them. */
import { parse } from 'yaml';
import { makeCertificate } from '../../gateway/access/certificate.js';
import { buildRoutingTable } from '../../networking/proxy/routing-plan.js';
import type { ProxyAction, RoutingTable } from '../../networking/proxy/routing-table.js';
import { type RouteQuery, findRoute } from '../../networking/proxy/find-route.js';
import { planIngresses } from '../../networking/ingress/ingress-plan.js';
import { parseSecret } from '../../networking/ingress/ingress-sources.js';
import { type IngressItem, ingressFeed } from '../../schemas/messages/ingress-feeds.js';
import type { EndpointSliceItem, ServiceItem } from '../../schemas/messages/service-feeds.js';

const HOUR_MS = 3_600_000;

/** Converts the YAML of an Ingress spec to the item that nodes receive. */
export function anIngress(spec: string, metadata: object = {}): IngressItem {
  const object = { metadata: { creationTimestamp: '2026-01-01T00:00:00Z', ...metadata }, spec: parse(spec) };
  return ingressFeed.project(object as never)!;
}

export const aService = (item: Partial<ServiceItem> = {}): ServiceItem => ({
  type: 'ClusterIP',
  clusterIPs: ['10.96.0.5'],
  ports: [{ name: 'http', protocol: 'TCP', port: 8080 }],
  ...item,
});

/** The endpoints are 10.1.0.1, 10.1.0.2 and so on, at port 3000. */
export const anEndpointSlice = (service: string, count: number): EndpointSliceItem => ({
  service,
  family: 'IPv4',
  ports: [{ name: 'http', protocol: 'TCP', port: 3_000 }],
  ends: Array.from({ length: count }, (_, i) => ({ addresses: [`10.1.0.${i + 1}`], ready: true })),
});

export function tlsData(host: string, atMs = Date.now()): Record<string, string> {
  const made = makeCertificate({
    commonName: host,
    dnsNames: [host],
    use: 'server',
    notBeforeMs: atMs - HOUR_MS,
    notAfterMs: atMs + HOUR_MS,
    serial: Buffer.alloc(16, 1),
  });
  const base64 = (text: string) => Buffer.from(text).toString('base64');
  return { 'tls.crt': base64(made.certificatePem), 'tls.key': base64(made.keyPem) };
}

export interface IngressObjects {
  readonly ingresses: Readonly<Record<string, IngressItem>>;
  readonly services?: Readonly<Record<string, ServiceItem>>;
  readonly ends?: readonly EndpointSliceItem[];
  /** The `data` of each Secret. */
  readonly secrets?: Readonly<Record<string, Record<string, string>>>;
}

export function planOf({ ingresses, services = {}, secrets = {} }: IngressObjects) {
  return planIngresses({
    ingresses: Object.entries(ingresses),
    classes: new Set(['troupe']),
    services: new Map(Object.entries(services)),
    secrets: new Map(Object.entries(secrets).map(([key, data]) => [key, parseSecret(data)])),
    ports: { http: 80, https: 443 },
  });
}

export const routingTableOf = (world: IngressObjects): RoutingTable =>
  buildRoutingTable(
    planOf(world),
    new Map(Object.entries(world.services ?? {})),
    (service) => (world.ends ?? []).filter((one) => one.service === service),
    { node: 'a' },
  );

/** Returns where a request is routed: a backend (`shop/web:80`), a status, or a redirect. */
export function outcomeOf(table: RoutingTable, request: Partial<RouteQuery>): string {
  const route = findRoute(table, { port: 80, host: '', path: '/', ...request });
  return route ? outcomeText(table, route.action) : 'refused';
}

function outcomeText({ pools }: RoutingTable, action: ProxyAction): string {
  if (action.kind === 'answer') return `${action.status} ${action.reason}`;
  if (action.kind === 'redirect') return `${action.status} ${action.scheme}`;
  return action.targets
    .map((target) =>
      'pool' in target ? pools[target.pool]!.source : `${target.answer.status} ${target.answer.reason}`,
    )
    .join(', ');
}
