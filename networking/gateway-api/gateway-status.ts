/** Computes the statuses of Gateway API objects. */
import { INGRESS_PROXY_CONTROLLER } from '../../schemas/kinds/networking/default-ingress-class.js';
import { type GatewayCondition, GATEWAY_GROUP, type ParentReference } from '../../schemas/messages/gateway-objects.js';
import type { PolicyStatus } from './backend-policies.js';
import type { GatewayPlan, OwnGateway, ParentStatus } from './gateway-plan.js';
import type { OwnSet } from './listener-sets.js';
import { listenerConditions } from './listeners.js';
import { conditionUnless } from './route-conditions.js';

export interface StoredCondition extends GatewayCondition {
  readonly observedGeneration?: number;
  readonly lastTransitionTime: string;
}

/**
 * The time of a status update and the generation that it describes. Clients wait for observedGeneration to catch up.
 */
export interface StatusStamp {
  readonly generation: number;
  readonly now: string;
}

/** The specification allows these conditions only while they are true. */
const TRANSIENT: readonly string[] = ['PartiallyInvalid', 'OverlappingTLSConfig', 'InsecureFrontendValidationMode'];

/** Merges the desired conditions into the stored ones. Conditions of other types are kept. */
function mergeConditions(
  wanted: readonly GatewayCondition[],
  before: readonly StoredCondition[] = [],
  { generation, now }: StatusStamp,
): StoredCondition[] {
  const others = before.filter(
    ({ type }) => !TRANSIENT.includes(type) && !wanted.some((condition) => condition.type === type),
  );
  const own = wanted.map((condition) => {
    const earlier = before.find(({ type }) => type === condition.type);
    const lastTransitionTime = earlier?.status === condition.status ? earlier.lastTransitionTime : now;
    return { ...condition, observedGeneration: generation, lastTransitionTime };
  });
  return [...own, ...others];
}

interface ClassStatus {
  readonly conditions?: readonly StoredCondition[];
}

/** The supported features, sorted by their Gateway API names. */
const FEATURES = [
  'BackendTLSPolicy',
  'BackendTLSPolicySANValidation',
  'GRPCRoute',
  'GRPCRouteNamedRouteRule',
  'Gateway',
  'GatewayAddressEmpty',
  'GatewayBackendClientCertificate',
  'GatewayFrontendClientCertificateValidation',
  'GatewayFrontendClientCertificateValidationInsecureFallback',
  'GatewayHTTPListenerIsolation',
  'GatewayHTTPSListenerDetectMisdirectedRequests',
  'GatewayInfrastructure',
  'GatewayPort8080',
  'GatewayStaticAddresses',
  'HTTPRoute',
  'HTTPRoute303RedirectStatusCode',
  'HTTPRoute307RedirectStatusCode',
  'HTTPRoute308RedirectStatusCode',
  'HTTPRouteBackendProtocolH2C',
  'HTTPRouteBackendProtocolWebSocket',
  'HTTPRouteBackendRequestHeaderModification',
  'HTTPRouteBackendTimeout',
  'HTTPRouteCORS',
  'HTTPRouteDestinationPortMatching',
  'HTTPRouteHostRewrite',
  'HTTPRouteMethodMatching',
  'HTTPRouteNamedRouteRule',
  'HTTPRouteParentRefPort',
  'HTTPRoutePathRedirect',
  'HTTPRoutePathRewrite',
  'HTTPRoutePortRedirect',
  'HTTPRouteQueryParamMatching',
  'HTTPRouteRequestTimeout',
  'HTTPRouteResponseHeaderModification',
  'HTTPRouteSchemeRedirect',
  'ListenerSet',
  'ReferenceGrant',
  'TCPRoute',
  'TLSRoute',
  'TLSRouteModeMixed',
  'TLSRouteModeTerminate',
];

/** No kind of parameters is supported, so a class with a `parametersRef` is not accepted. */
export function classStatus(
  before: ClassStatus | undefined,
  stamp: StatusStamp,
  parametersRef?: { readonly kind: string },
) {
  const cause = parametersRef && {
    reason: 'InvalidParameters',
    message: `parameters of kind ${parametersRef.kind} are not supported and have no effect; remove spec.parametersRef`,
  };
  return {
    ...before,
    supportedFeatures: FEATURES.map((name) => ({ name })),
    conditions: mergeConditions([conditionUnless('Accepted', cause)], before?.conditions, stamp),
  };
}

export interface GatewayStatus extends ClassStatus {
  readonly addresses?: readonly { readonly type?: string; readonly value: string }[];
  readonly listeners?: readonly { readonly name: string; readonly conditions: readonly StoredCondition[] }[];
  readonly attachedListenerSets?: number;
}

/** The API's limit. */
const ADDRESSES_MAX = 16;

type ResolvedListeners = GatewayPlan['resolvedListeners'];

const namesOf = (seen: ResolvedListeners): string => seen.map(({ listener }) => listener.name).join(', ');

/** The conditions of a Gateway besides Accepted and Programmed. */
function ownConditions({ backendCertificate, isInsecure }: OwnGateway, seen: ResolvedListeners): GatewayCondition[] {
  const problem = backendCertificate && 'problem' in backendCertificate ? backendCertificate.problem : undefined;
  const names = namesOf(seen.filter(({ unresolved }) => unresolved));
  const ofListeners = { reason: 'ListenersNotResolved', message: `listeners with unresolved references: ${names}` };
  const insecure = {
    type: 'InsecureFrontendValidationMode',
    status: 'True',
    reason: 'ConfigurationChanged',
    message: 'clients are admitted without a valid certificate',
  } as const;
  return [
    conditionUnless('ResolvedRefs', problem ?? (names ? ofListeners : undefined)),
    ...(isInsecure ? [insecure] : []),
  ];
}

/** `addresses` are those at which nodes serve. `sets` is the number of accepted ListenerSets. */
export function gatewayStatus(
  gateway: OwnGateway,
  all: ResolvedListeners,
  addresses: readonly string[],
  sets: number,
  before: GatewayStatus | undefined,
  stamp: StatusStamp,
): GatewayStatus {
  const seen = all.filter(({ owner }) => owner.startsWith('Gateway/'));
  const holder = all.find((entry) => entry.holder)?.holder;
  const misplaced = all.find((entry) => entry.misplaced)?.misplaced;
  const isUnsupported = misplaced && misplaced.reason !== 'AddressNotUsable';
  const own = all[0]?.address ?? all[0]?.requested;
  const reason = holder
    ? `Gateway ${holder} already uses the same port and hostname`
    : 'no node serves this Gateway yet';
  const isOpen = !holder && !misplaced && addresses.length > 0;
  const shown = isOpen ? (own ? [own] : addresses.slice(0, ADDRESSES_MAX)) : [];
  const invalid = seen.filter(({ refused, conflict }) => refused ?? conflict);
  const ofListeners = { reason: 'ListenersNotValid', message: `listeners that are not accepted: ${namesOf(invalid)}` };
  const cause = isUnsupported ? misplaced : invalid.length > 0 ? ofListeners : undefined;
  const isAccepted = !isUnsupported && (invalid.length < seen.length || seen.length === 0);
  const pending = isOpen ? undefined : (misplaced ?? { reason: 'AddressNotAssigned', message: reason });
  const conditions: GatewayCondition[] = [
    { ...conditionUnless('Accepted', cause), status: isAccepted ? 'True' : 'False' },
    conditionUnless('Programmed', isAccepted ? pending : { reason: 'Invalid', message: cause!.message }),
    ...ownConditions(gateway, seen),
  ];
  return {
    ...before,
    addresses: shown.map((value) => ({ type: 'IPAddress', value })),
    conditions: mergeConditions(conditions, before?.conditions, stamp),
    listeners: listenerStatuses(seen, before, stamp),
    ...((sets > 0 || before?.attachedListenerSets !== undefined) && { attachedListenerSets: sets }),
  };
}

const listenerStatuses = (seen: ResolvedListeners, before: GatewayStatus | undefined, stamp: StatusStamp) =>
  seen.map((resolved) => {
    const { name } = resolved.listener;
    const earlier = before?.listeners?.find((other) => other.name === name)?.conditions;
    return {
      name,
      attachedRoutes: resolved.attachedRoutes,
      supportedKinds: resolved.kinds.map((kind) => ({ group: GATEWAY_GROUP, kind })),
      conditions: mergeConditions(listenerConditions(resolved), earlier, stamp),
    };
  });

const isValid = ({ refused, conflict, isUnusable }: ResolvedListeners[number]): boolean =>
  !refused && !conflict && !isUnusable;

/** `seen` holds the ListenerSet's listeners. */
export const isSetAccepted = ({ problem }: OwnSet, seen: ResolvedListeners): boolean => !problem && seen.some(isValid);

/** `isOpen` is true if the parent Gateway is served. */
export function listenerSetStatus(
  set: OwnSet,
  seen: ResolvedListeners,
  isOpen: boolean,
  before: GatewayStatus | undefined,
  stamp: StatusStamp,
) {
  const isAccepted = isSetAccepted(set, seen);
  const problem = set.problem ?? {
    reason: 'ListenersNotValid',
    message: 'one or more listeners are invalid; see their conditions',
  };
  const { reason, message } = seen.every(isValid) ? { reason: 'Accepted', message: '' } : problem;
  const waiting = { reason: 'Pending', message: 'the parent Gateway is not served yet' };
  const conditions: GatewayCondition[] = [
    { type: 'Accepted', status: isAccepted ? 'True' : 'False', ...(isAccepted ? { reason, message } : problem) },
    {
      type: 'Programmed',
      status: isAccepted && isOpen ? 'True' : 'False',
      ...(!isAccepted ? problem : isOpen ? { reason: 'Programmed', message: '' } : waiting),
    },
  ];
  return {
    ...before,
    conditions: mergeConditions(conditions, before?.conditions, stamp),
    listeners: listenerStatuses(seen, before, stamp),
  };
}

interface StoredParent {
  readonly parentRef: ParentReference;
  readonly controllerName: string;
  readonly conditions: readonly StoredCondition[];
}

export interface RouteStatus {
  readonly parents?: readonly StoredParent[];
}

/** Keeps the entries of other controllers. */
export function routeStatus(
  own: readonly ParentStatus[],
  before: RouteStatus | undefined,
  stamp: StatusStamp,
): RouteStatus {
  const all = before?.parents ?? [];
  const others = all.filter(({ controllerName }) => controllerName !== INGRESS_PROXY_CONTROLLER);
  const isSame = (a: ParentReference, b: ParentReference) =>
    a.kind === b.kind &&
    a.name === b.name &&
    a.namespace === b.namespace &&
    a.sectionName === b.sectionName &&
    a.port === b.port;
  const ours = own.map(({ parentRef, conditions }) => {
    const earlier = all.find(
      (entry) => entry.controllerName === INGRESS_PROXY_CONTROLLER && isSame(entry.parentRef, parentRef),
    );
    return {
      parentRef,
      controllerName: INGRESS_PROXY_CONTROLLER,
      conditions: mergeConditions(conditions, earlier?.conditions, stamp),
    };
  });
  return { ...before, parents: [...others, ...ours] };
}

interface StoredAncestor {
  readonly ancestorRef: ParentReference;
  readonly controllerName: string;
  readonly conditions: readonly StoredCondition[];
}

export interface StoredPolicyStatus {
  readonly ancestors?: readonly StoredAncestor[];
}

/** A policy's status has one entry per affected Gateway (GEP-713), up to this limit. */
const ANCESTORS_MAX = 16;

export function policyStatus(
  { gateways, conditions }: PolicyStatus,
  before: StoredPolicyStatus | undefined,
  stamp: StatusStamp,
): StoredPolicyStatus {
  const all = before?.ancestors ?? [];
  const others = all.filter(({ controllerName }) => controllerName !== INGRESS_PROXY_CONTROLLER);
  const ours = gateways.toSorted().map((gateway) => {
    const [namespace = '', name = ''] = gateway.split('/');
    const earlier = all.find(
      (entry) =>
        entry.controllerName === INGRESS_PROXY_CONTROLLER &&
        entry.ancestorRef.name === name &&
        entry.ancestorRef.namespace === namespace,
    );
    return {
      ancestorRef: { group: GATEWAY_GROUP, kind: 'Gateway', namespace, name },
      controllerName: INGRESS_PROXY_CONTROLLER,
      conditions: mergeConditions(conditions, earlier?.conditions, stamp),
    };
  });
  return { ...before, ancestors: [...others, ...ours].slice(0, ANCESTORS_MAX) };
}
