/** Resolves the listeners of Gateways: what each serves, and why it is invalid, if it is. */
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { ProxyCertificate } from '../proxy/routing-table.js';
import { isHostName } from '../proxy/safe-strings.js';
import { resolveClientValidation } from './client-validation.js';
import {
  type ConditionCause,
  GATEWAY_GROUP,
  type GatewayCondition,
  type GatewayItem,
  type GatewayListener,
  type RouteKind,
} from '../../schemas/messages/gateway-objects.js';
import { type AddressAssignment, GatewayAddressAllocator, wireProtocolOf } from './gateway-addresses.js';
import { gatewayServiceKey } from './gateway-service.js';
import { type GatewaySources, isGranted } from './gateway-sources.js';
import { intersectHostnames } from '../proxy/hostnames.js';
import { type OwnSet, ownGateways } from './listener-sets.js';
import { rejectTlsOptions } from './tls-options.js';

export interface ResolvedListener extends AddressAssignment {
  readonly gateway: ObjectKey;
  /** The object that defines the listener: `Gateway/namespace/name` or `ListenerSet/namespace/name`. */
  readonly owner: string;
  readonly listener: GatewayListener;
  readonly hostname: string;
  readonly kinds: readonly RouteKind[];
  readonly certificates: readonly (ProxyCertificate & { readonly id: string })[];
  /** See `ServerName`. */
  readonly clients?: string;
  readonly invited?: string;
  /** Why the listener is not accepted. */
  readonly refused?: ConditionCause;
  readonly conflict?: ConditionCause;
  readonly unresolved?: ConditionCause;
  /** The listener cannot be served: its certificates or CAs are unresolved, or none of its route kinds is supported. */
  readonly isUnusable: boolean;
  /** The name of another TLS listener on the same port whose hostname overlaps with this one's. */
  readonly overlapping?: string;
}

export const isServed = (seen: ResolvedListener): boolean =>
  !seen.refused && !seen.conflict && !seen.isUnusable && !seen.holder && !seen.misplaced;

/** The route kinds that each listener protocol supports. */
const kindsOfProtocol: Readonly<Record<string, readonly RouteKind[]>> = {
  HTTP: ['HTTPRoute', 'GRPCRoute'],
  HTTPS: ['HTTPRoute', 'GRPCRoute'],
  TLS: ['TLSRoute'],
  TCP: ['TCPRoute'],
};

/** Resolves the listeners of all Gateways that Troupe serves, oldest Gateway first, including those of ListenerSets. */
export function resolveListeners(sources: GatewaySources, sets: ReadonlyMap<ObjectKey, OwnSet>): ResolvedListener[] {
  const own = ownGateways(sources);
  const allocator = new GatewayAddressAllocator(
    own,
    sources.addresses,
    (key) => sources.services.get(gatewayServiceKey(key))?.gatewayIP,
  );
  return own.flatMap(([key, gateway]) => {
    const seen = gateway.listeners.map((listener) =>
      resolveListener(
        sources,
        gateway,
        { gateway: key, owner: `Gateway/${key}` },
        listener,
        conflictOf(listener, gateway.listeners),
      ),
    );
    for (const [name, { gateway: parent, item, problem }] of sets) {
      if (parent !== key || problem) continue;
      for (const listener of item.listeners) {
        const taken = seen.filter(({ conflict }) => !conflict).map((resolved) => resolved.listener);
        const conflict = conflictOf(listener, taken); // The earlier listener wins.
        seen.push(
          resolveListener(sources, gateway, { gateway: key, owner: `ListenerSet/${name}` }, listener, conflict),
        );
      }
    }
    const assignment = allocator.assign(
      key,
      gateway,
      seen.filter((resolved) => !resolved.refused && !resolved.conflict),
    );
    return seen.map((resolved) => ({ ...resolved, ...assignment, ...findOverlap(resolved, seen) }));
  });
}

function findOverlap(
  resolved: ResolvedListener,
  all: readonly ResolvedListener[],
): Pick<ResolvedListener, 'overlapping'> {
  const isTls = ({ listener, conflict }: ResolvedListener) => wireProtocolOf(listener.protocol) === 'TLS' && !conflict;
  const overlaps = (other: ResolvedListener) =>
    other !== resolved &&
    isTls(other) &&
    other.listener.port === resolved.listener.port &&
    intersectHostnames(resolved.hostname, other.hostname) !== undefined;
  const other = isTls(resolved) ? all.find(overlaps) : undefined;
  return other ? { overlapping: other.listener.name } : {};
}

function resolveListener(
  sources: GatewaySources,
  gateway: GatewayItem,
  ownership: Pick<ResolvedListener, 'gateway' | 'owner'>,
  listener: GatewayListener,
  conflict: ConditionCause | undefined,
): ResolvedListener {
  const hostname = (listener.protocol !== 'TCP' && listener.hostname?.toLowerCase()) || '';
  const kinds = kindsOf(listener);
  const validation = resolveClientValidation(sources, ownership.gateway, gateway, listener);
  const refused = rejectionOf(listener, hostname) ?? validation.refused;
  const { certificates, flaw = validation.unresolved } = certificatesOf(sources, ownership.owner, listener);
  const wrongKind = listener.allowedRoutes?.kinds?.find(
    ({ group = GATEWAY_GROUP, kind }) => group !== GATEWAY_GROUP || !kinds.some((candidate) => candidate === kind),
  );
  const unresolved = wrongKind
    ? { reason: 'InvalidRouteKinds', message: `route kind ${wrongKind.kind} is not supported on this listener` }
    : flaw;
  return {
    ...ownership,
    listener,
    hostname,
    kinds,
    certificates,
    isUnusable: flaw !== undefined || kinds.length === 0,
    ...(validation.clients && { clients: validation.clients }),
    ...(validation.invited && { invited: validation.invited }),
    ...(refused && { refused }),
    ...(conflict && { conflict }),
    ...(unresolved && { unresolved }),
  };
}

function rejectionOf({ protocol, tls }: GatewayListener, hostname: string): ConditionCause | undefined {
  if (!Object.hasOwn(kindsOfProtocol, protocol))
    return { reason: 'UnsupportedProtocol', message: `protocol ${protocol} is not supported` };
  const options = rejectTlsOptions('tls.options', tls?.options, 'UnsupportedValue');
  if (options) return options;
  return hostname && !isHostName(hostname) ? { reason: 'Invalid', message: 'the hostname is not valid' } : undefined;
}

function kindsOf({ protocol, allowedRoutes }: GatewayListener): readonly RouteKind[] {
  const kinds = Object.hasOwn(kindsOfProtocol, protocol) ? kindsOfProtocol[protocol]! : [];
  const allowed = allowedRoutes?.kinds;
  if (!allowed?.length) return kinds;
  return kinds.filter((kind) =>
    allowed.some((candidate) => candidate.kind === kind && (candidate.group ?? GATEWAY_GROUP) === GATEWAY_GROUP),
  );
}

/** Conflicting listeners of the Gateway itself are all rejected, because none of them is older. */
function conflictOf(listener: GatewayListener, all: readonly GatewayListener[]): ConditionCause | undefined {
  // A listener with an unsupported protocol, such as UDP beside TCP, opens no port.
  const opensPort = ({ protocol }: GatewayListener) => Object.hasOwn(kindsOfProtocol, protocol);
  if (!opensPort(listener)) return undefined;
  const others = all.filter((other) => other !== listener && other.port === listener.port && opensPort(other));
  if (others.some(({ protocol }) => wireProtocolOf(protocol) !== wireProtocolOf(listener.protocol)))
    return {
      reason: 'ProtocolConflict',
      message: `another listener uses port ${listener.port} with a different protocol`,
    };
  if (others.some(({ hostname = '' }) => hostname === (listener.hostname ?? '')))
    return {
      reason: 'HostnameConflict',
      message: `another listener uses port ${listener.port} with the same hostname`,
    };
  return undefined;
}

function certificatesOf({ grants, secrets }: GatewaySources, owner: string, { protocol, tls }: GatewayListener) {
  const certificates: (ProxyCertificate & { id: string })[] = [];
  const [ownerKind = '', ownNamespace = ''] = owner.split('/');
  const from = { group: GATEWAY_GROUP, kind: ownerKind, namespace: ownNamespace };
  let flaw: ConditionCause | undefined;
  const terminatesTls = protocol === 'HTTPS' || (protocol === 'TLS' && tls?.mode !== 'Passthrough');
  if (terminatesTls && !tls?.certificateRefs?.length)
    flaw = { reason: 'InvalidCertificateRef', message: 'tls.certificateRefs must specify a certificate' };
  for (const reference of (terminatesTls && tls?.certificateRefs) || []) {
    const { group = '', kind = 'Secret', name, namespace = from.namespace } = reference;
    const key = `${namespace}/${name}`;
    const read = group === '' && kind === 'Secret' ? secrets.get(key)?.certificate : undefined;
    if (!isGranted(grants, from, { group, kind, name, namespace }))
      flaw = { reason: 'RefNotPermitted', message: `no ReferenceGrant permits the reference to Secret ${key}` };
    else if (!read || 'problem' in read)
      flaw = { reason: 'InvalidCertificateRef', message: `${kind} ${key} ${read ? read.problem : 'was not found'}` };
    else certificates.push(read);
  }
  return { certificates, flaw };
}

export function listenerConditions(seen: ResolvedListener): GatewayCondition[] {
  const { refused, conflict, unresolved, holder, misplaced, isUnusable, overlapping } = seen;
  const condition = (
    type: string,
    problem: ConditionCause | undefined,
    successReason: string,
    isBad = false,
  ): GatewayCondition => ({
    type,
    status: (problem === undefined) === isBad ? 'False' : 'True',
    reason: problem?.reason ?? successReason,
    message: problem?.message ?? '',
  });
  const invalid =
    conflict ??
    (isUnusable || refused || misplaced
      ? { reason: 'Invalid', message: 'the listener is invalid; see its other conditions' }
      : undefined);
  const waiting =
    holder === undefined
      ? undefined
      : { reason: 'Pending', message: `Gateway ${holder} already uses the same port and hostname` };
  const overlap = {
    reason: 'OverlappingHostnames',
    message: `the hostname overlaps with that of listener ${overlapping}`,
  };
  return [
    condition('Accepted', refused ?? conflict, 'Accepted'),
    condition('Programmed', invalid ?? waiting, 'Programmed'),
    condition('ResolvedRefs', unresolved, 'ResolvedRefs'),
    condition('Conflicted', conflict, 'NoConflicts', true),
    ...(overlapping === undefined ? [] : [condition('OverlappingTLSConfig', overlap, '', true)]),
  ];
}
