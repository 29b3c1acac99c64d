/** A cluster's sanitized objects, and the questions that can be asked about them. */
import type { KubeObject } from '../../../schemas/meta/object.js';

export interface ClusterCopy {
  /** In RFC 3339 format. Virtual time starts here. */
  readonly takenAt: string;
  readonly isTroupe: boolean;
  /** The types that could not be listed. */
  readonly unreadable: readonly string[];
  /** By type. */
  readonly objects: Readonly<Record<string, readonly KubeObject[]>>;
}

export interface NodeStep {
  readonly action: 'drain' | 'lose';
  readonly title: string;
  readonly nodes: readonly string[];
}

export interface ObjectStep {
  readonly action: 'apply' | 'delete';
  readonly title: string;
  /** For `apply`, these are already merged with the existing objects. */
  readonly objects: readonly KubeObject[];
  /** What the manifests may change besides `objects`, such as `Service shop/web`. */
  readonly skipped: readonly string[];
  /** The errors of invalid manifests. */
  readonly refusals: readonly string[];
}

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
 * (of either), and `Volume` (an inline type that needs a driver).
 */
export const REQUIRES = 'troupe-rehearsal/requires';

/** Webhooks and admission policies are copied only to report what they match. They do not run. */
export const isAdmissionType = (type: string): boolean => type.endsWith('.admissionregistration.k8s.io');

export const objectsOf = <T = KubeObject>(copy: ClusterCopy, type: string): readonly T[] =>
  (copy.objects[type] ?? []) as readonly T[];

export const requiredNames = ({ metadata }: KubeObject, kind: 'ConfigMap' | 'Secret' | 'Key' | 'Volume'): string[] =>
  (metadata.annotations?.[REQUIRES]?.split(',') ?? [])
    .filter((item) => item.startsWith(kind))
    .map((item) => item.slice(kind.length + 1));

/** Returns the keys of the ConfigMaps or Secrets that a pod needs. */
export const requiredKeys = (pod: KubeObject, kind: 'ConfigMap' | 'Secret'): string[] =>
  requiredNames(pod, kind).map((name) => `${pod.metadata.namespace}/${name}`);
