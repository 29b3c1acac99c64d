/** Whether a controller serves an Ingress or a route of the Gateway API, and whether failed requests count. Pure. */
import { INGRESS_PROXY_CONTROLLER } from '../schemas/kinds/networking/default-ingress-class.js';
import type { KubeObject } from '../schemas/meta/object.js';
import { type Assessment, unknownBecause } from './assessment.js';

export type RouteReason =
  | 'Served'
  | 'NoAddress'
  | 'OtherController'
  | 'NoClass'
  | 'ClassNotFound'
  | 'ControllerAbsent'
  | 'Detached'
  | 'StatusOutdated'
  | 'ParentAbsent'
  | 'NotAccepted'
  | 'BackendMissing';

type Labels = Readonly<Record<string, string>>;

export interface IngressEvidence {
  /** Empty if the Ingress names none. */
  readonly className: string;
  readonly hasAddress: boolean;
  /** Whether Troupe's ingress proxy serves the class. */
  readonly isOwnClass: boolean;
  /** All IngressClasses. */
  readonly classes: readonly KubeObject[];
  /** Whether another Ingress of the class has an address. */
  readonly hasServedSibling: boolean;
  /** The labels of the cluster's running pods. Undefined if they cannot be read. */
  readonly podLabels: readonly Labels[] | undefined;
}

const NAME_LABELS = ['app.kubernetes.io/name', 'app', 'k8s-app'];

const served: Assessment<RouteReason> = { serving: 'all', rollout: 'done', evidence: 'current', reason: 'Served' };
const unserved = (reason: RouteReason): Assessment<RouteReason> => ({ ...served, serving: 'none', reason });

export function assessIngress(evidence: IngressEvidence): Assessment<RouteReason> {
  const { className, classes, podLabels } = evidence;
  if (evidence.hasAddress) return served;
  // The nodes report why their proxies do not run, and simulated nodes have none.
  if (evidence.isOwnClass) return unknownBecause('missing', 'NoAddress');
  // Some controllers publish no address, and some serve Ingresses without a class.
  const candidates = classes.filter(
    ({ metadata, spec }) =>
      spec?.controller !== INGRESS_PROXY_CONTROLLER && (!className || metadata.name === className),
  );
  const names = [...(className ? [className] : []), ...candidates.flatMap(controllerNamesOf)];
  const mayRun = names.length > 0 && (podLabels?.some((labels) => isNamedLike(labels, names)) ?? true);
  if (evidence.hasServedSibling || mayRun) return unknownBecause('missing', 'OtherController');
  if (!className) return unserved('NoClass');
  return unserved(candidates.length > 0 ? 'ControllerAbsent' : 'ClassNotFound');
}

/** A chart gives its IngressClass the same name label as its controller's pods. */
const controllerNamesOf = ({ metadata }: KubeObject): string[] => [
  metadata.name,
  ...NAME_LABELS.flatMap((key) => metadata.labels?.[key] || []),
];

/** `nginx` is also the name of many applications, so that class needs a pod that is named like a controller. */
function isNamedLike(labels: Labels, names: readonly string[]): boolean {
  const own = NAME_LABELS.flatMap((key) => labels[key] ?? []);
  return own.some((label) => names.some((name) => label.includes(name) && (name !== 'nginx' || /ingress/.test(label))));
}

interface RouteCondition {
  readonly type: string;
  readonly status: string;
  readonly message?: string;
  readonly observedGeneration?: number;
  readonly lastTransitionTime?: string;
}

interface ParentStatus {
  readonly controllerName?: string;
  readonly conditions?: readonly RouteCondition[];
}

/** For an HTTPRoute, GRPCRoute, TLSRoute or TCPRoute. Every controller must report on the routes of its Gateways. */
export function assessGatewayRoute({ metadata, spec, status }: KubeObject): Assessment<RouteReason> {
  const references: readonly { readonly kind?: string }[] = spec?.parentRefs ?? [];
  const parents: readonly ParentStatus[] = status?.parents ?? [];
  if (references.length === 0) return { ...served, serving: 'off', reason: 'Detached' };
  const isForMesh = references.some(({ kind }) => kind === 'Service');
  if (isForMesh || parents.some(({ controllerName }) => controllerName !== INGRESS_PROXY_CONTROLLER))
    return unknownBecause('missing', 'OtherController');
  if (parents.length === 0) return unserved('ParentAbsent');
  const conditions = parents.flatMap((parent) => parent.conditions ?? []);
  if (conditions.some(({ observedGeneration = 0 }) => observedGeneration < (metadata.generation ?? 0)))
    return unknownBecause('stale', 'StatusOutdated');
  const find = (type: string, state: string) => conditions.find((one) => one.type === type && one.status === state);
  if (!find('Accepted', 'True')) return { ...unserved('NotAccepted'), ...detailsOf(find('Accepted', 'False')) };
  const unresolved = find('ResolvedRefs', 'False');
  return unresolved ? { ...served, serving: 'some', reason: 'BackendMissing', ...detailsOf(unresolved) } : served;
}

const detailsOf = (condition: RouteCondition | undefined): Pick<Assessment, 'message' | 'since'> => ({
  message: condition?.message,
  since: condition?.lastTransitionTime,
});

/**
 * Whether the state of a backend Service accounts for failed requests: its pods have only just started, or it has none
 * that could answer, which is either intended or the Service's own problem.
 */
export const explainsFailedRequests = ({ serving, rollout }: Assessment): boolean =>
  serving === 'none' || serving === 'off' || rollout === 'progressing';
