/** Resolves the backendRefs of routes to backend pools. */
import { hash } from 'node:crypto';
import { parseDuration } from '../../schemas/cel/values/time.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { PlannedPool } from '../proxy/routing-plan.js';
import type { BackendPolicies } from './backend-policies.js';
import {
  type BackendReference,
  type ConditionCause,
  GATEWAY_GROUP,
  type RouteKind,
  type RouteRule,
} from '../../schemas/messages/gateway-objects.js';
import { type GatewaySources, isGranted, namespaceOf } from './gateway-sources.js';

export interface RouteContext {
  readonly sources: GatewaySources;
  readonly policies: BackendPolicies;
  readonly key: ObjectKey;
  readonly kind: RouteKind;
  /** The route is a TLSRoute on a listener that terminates TLS. */
  readonly terminatesTls: boolean;
}

export type ResolvedBackend =
  | { readonly kind: 'pool'; readonly id: string; readonly pool: PlannedPool }
  | { readonly kind: 'unresolved'; readonly cause: ConditionCause }
  /** The Service's BackendTLSPolicy is invalid, which the policy's own status reports. */
  | { readonly kind: 'untrusted' };

/** The longest timeout that the proxy can represent, almost 25 days. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

const unresolved = (reason: string, message: string): ResolvedBackend => ({
  kind: 'unresolved',
  cause: { reason, message },
});

export function resolveBackend(context: RouteContext, rule: RouteRule, reference: BackendReference): ResolvedBackend {
  const { sources, policies, key, kind: routeKind, terminatesTls } = context;
  const { group = '', kind = 'Service', name, namespace = namespaceOf(key), port: number } = reference;
  if (group !== '' || kind !== 'Service')
    return unresolved('InvalidKind', `backend ${name} is a ${kind}, but only Services are supported`);
  const from = { group: GATEWAY_GROUP, kind: routeKind, namespace: namespaceOf(key) };
  const service = `${namespace}/${name}`;
  if (!isGranted(sources.grants, from, { group, kind, name, namespace }))
    return unresolved('RefNotPermitted', `no ReferenceGrant permits the reference to Service ${service}`);
  const known = sources.services.get(service);
  if (known?.type === 'ExternalName')
    return unresolved('BackendNotFound', `Service ${service} is of type ExternalName, which is not supported`);
  const port = known?.ports.find((servicePort) => servicePort.protocol === 'TCP' && servicePort.port === number);
  if (!port) return unresolved('BackendNotFound', `Service ${service} with TCP port ${number} was not found`);
  const plain = inferProtocol(routeKind, port.appProtocol);
  const trust = plain === 'tcp' && !terminatesTls ? undefined : policies.trustOf(service, port.name);
  if (trust && terminatesTls)
    return unresolved('UnsupportedProtocol', `a TLSRoute cannot apply the BackendTLSPolicy of Service ${service}`);
  if (trust === 'invalid') return { kind: 'untrusted' };
  const protocol = trust ? 'https' : plain;
  if (!protocol)
    return unresolved('UnsupportedProtocol', `${port.appProtocol} of Service ${service} needs a BackendTLSPolicy`);
  const requestMs = requestTimeoutMs(rule);
  const id = [
    `${namespace}.${name}.${number}`,
    ...(protocol === 'http' ? [] : [protocol]),
    ...(requestMs === undefined ? [] : [`${requestMs}ms`]),
    ...(trust ? [hash('sha256', JSON.stringify(trust)).slice(0, 8)] : []),
  ].join('.');
  const settings = { ...(requestMs !== undefined && { timeouts: { requestMs } }), ...(trust && { trust }) };
  return {
    kind: 'pool',
    id,
    pool: { source: `${service}:${number}`, protocol, service, port: port.name, ...settings },
  };
}

/** Follows the Service's appProtocol (GEP-1911). For an unknown value, the kind of the route decides. */
function inferProtocol(kind: RouteKind, appProtocol = ''): PlannedPool['protocol'] | undefined {
  if (kind === 'TLSRoute' || kind === 'TCPRoute') return 'tcp';
  if (kind === 'GRPCRoute' || appProtocol === 'kubernetes.io/h2c') return 'h2c';
  return appProtocol === 'kubernetes.io/wss' ? undefined : 'http';
}

/**
 * A request that timed out is not retried, so the shorter of the two timeouts applies. Returns 0, which disables the
 * timeout, if all that are set are `0s` (GEP-2257), and undefined if neither is set.
 */
function requestTimeoutMs({ timeouts = {} }: RouteRule): number | undefined {
  const all = [timeouts.request, timeouts.backendRequest].flatMap((text) => parseDuration(text ?? '') ?? []);
  if (all.length === 0) return undefined;
  const shortest = Math.min(...all.map(({ nanos }) => Number(nanos / 1_000_000n)).filter((ms) => ms > 0));
  return shortest > TIMEOUT_MS_MAX ? 0 : shortest;
}
