/** A cluster's sanitized objects, and the questions that can be asked about them. */
import type { KubeObject, Service } from '../../../schemas/meta/object.js';
import type { Doubt } from './doubts.js';

export interface ClusterCopy {
  /** In RFC 3339 format. Virtual time starts here. */
  readonly takenAt: string;
  readonly isTroupe: boolean;
  /** The types that could not be listed. */
  readonly unreadable: readonly string[];
  /** By type. A type of OPTIONAL_TYPES is absent if it could not be listed, or if the saved copy lacks it. */
  readonly objects: Readonly<Record<string, readonly KubeObject[]>>;
}

export interface NodeStep {
  readonly action: 'drain' | 'lose';
  readonly title: string;
  readonly nodes: readonly string[];
}

/** A request as webhooks and admission policies match it. */
export interface Write {
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE';
  readonly group: string;
  /** Such as `pods` or `pods/eviction`. */
  readonly resource: string;
  readonly namespace?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

/** The changes of one object whose effect only real containers would show. */
export interface Untried {
  /** `namespace/kind/name`, `kind/name`, or the name by which an optional webhook is accepted. */
  readonly object: string;
  readonly fields: readonly string[];
}

export interface Warning {
  readonly object: string;
  readonly text: string;
}

/** What the manifests themselves show, without a run. */
export interface Remarks {
  /** Harm, such as an invalid manifest. */
  readonly problems: readonly string[];
  readonly doubts: readonly Doubt[];
  readonly untried: readonly Untried[];
  readonly warnings: readonly Warning[];
}

export interface ObjectStep extends Remarks {
  readonly action: 'apply' | 'delete';
  readonly title: string;
  /** Those of the copied types. For `apply`, they are already merged with the existing objects. */
  readonly objects: readonly KubeObject[];
  /** The writes to all types, by object. */
  readonly writes: Readonly<Record<string, Write>>;
  /** The keys after the step, as far as they are known, by `ConfigMap namespace/name` and `Secret namespace/name`. */
  readonly keys: Readonly<Record<string, readonly string[]>>;
}

export const NO_REMARKS: Remarks = { problems: [], doubts: [], untried: [], warnings: [] };

export type Step = NodeStep | ObjectStep;

export interface Search {
  readonly action: 'weakest';
  readonly namespace?: string | undefined;
  /** How many nodes fail at once, apart from zones. */
  readonly failures: 1 | 2;
}

export type Question = Step | Search;

/**
 * On pods and templates: what they need to start, as `Kind/name,Kind/name`. The kinds are `ConfigMap`, `Secret`, `Key`
 * (of either), `Volume` (an inline type that needs a driver) and `Image` (one that is never pulled).
 */
export const REQUIRES = 'troupe-rehearsal/requires';

/** On a ConfigMap: the keys that pods need and that it lacks, separated by commas. */
export const MISSING_KEYS = 'troupe-rehearsal/missing-keys';
/** On a Service with manual endpoints: the keys of their pods, separated by commas. Absent if they were not read. */
export const ENDPOINT_PODS = 'troupe-rehearsal/endpoint-pods';

/** The API server updates the endpoints of its own Service. */
export function hasManualEndpoints({ metadata: { namespace, name }, spec }: Service): boolean {
  const isApi = namespace === 'default' && name === 'kubernetes';
  return !isApi && spec?.type !== 'ExternalName' && Object.keys(spec?.selector ?? {}).length === 0;
}

export const listAnnotated = (object: KubeObject | undefined, annotation: string): string[] =>
  object?.metadata.annotations?.[annotation]?.split(',') ?? [];

/** Webhooks and admission policies are copied only to report what they match. They do not run. */
export const isAdmissionType = (type: string): boolean => type.endsWith('.admissionregistration.k8s.io');

export const AUTOSCALERS = 'horizontalpodautoscalers.autoscaling';
export const INGRESS_CLASSES = 'ingressclasses.networking.k8s.io';

/** These are only compared with changes and with a run's pods. No controller sees them. */
export const OPTIONAL_TYPES = [
  'services',
  'ingresses.networking.k8s.io',
  'networkpolicies.networking.k8s.io',
  INGRESS_CLASSES,
  AUTOSCALERS,
];

/** Whether a run's store and controllers get the objects of a copied type. */
export const isStoredType = (type: string): boolean => !isAdmissionType(type) && !OPTIONAL_TYPES.includes(type);

/** The name of an object in reports, in the form of a workload's. */
export const idOf = ({ kind, metadata }: KubeObject): string =>
  [metadata.namespace, kind.toLowerCase(), metadata.name].filter(Boolean).join('/');

/** The same, from a ConfigMap's key. */
export const idOfConfigMap = (key: string): string => key.replace('/', '/configmap/');

export const objectsOf = <T = KubeObject>(copy: ClusterCopy, type: string): readonly T[] =>
  (copy.objects[type] ?? []) as readonly T[];

export const requiredNames = (pod: KubeObject, kind: 'ConfigMap' | 'Secret' | 'Key' | 'Volume' | 'Image'): string[] =>
  listAnnotated(pod, REQUIRES)
    .filter((item) => item.startsWith(kind))
    .map((item) => item.slice(kind.length + 1));

/** Returns the keys of the ConfigMaps or Secrets that a pod needs. */
export const requiredKeys = (pod: KubeObject, kind: 'ConfigMap' | 'Secret'): string[] =>
  requiredNames(pod, kind).map((name) => `${pod.metadata.namespace}/${name}`);

export interface RequiredEntry {
  /** `ConfigMap namespace/name` or `Secret namespace/name`. */
  readonly source: string;
  readonly key: string;
}

/** Returns the single keys that a pod needs of ConfigMaps and Secrets. */
export const requiredEntries = (pod: KubeObject): RequiredEntry[] =>
  requiredNames(pod, 'Key').map((text) => {
    const [key = '', , kind, name] = text.split(' ');
    return { source: `${kind} ${pod.metadata.namespace}/${name}`, key };
  });
