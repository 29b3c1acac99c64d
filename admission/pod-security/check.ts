/**
 * The building blocks of the Pod Security Standards checks, whose messages match Kubernetes'. See
 * https://kubernetes.io/docs/concepts/security/pod-security-standards/.
 */
import type { Container, PodSpec } from '../../schemas/meta/object.js';

export interface CheckedPod {
  readonly annotations: Readonly<Record<string, string>>;
  readonly spec: PodSpec;
  /** Init, regular and ephemeral containers. */
  readonly containers: readonly Container[];
}

export interface Violation {
  readonly reason: string;
  /** Which containers or fields cause the violation. */
  readonly detail: string;
}

export type PodCheckFunction = (pod: CheckedPod) => Violation | undefined;

export interface Check {
  /** Kubernetes' name for the check. Violations are reported in the order of these ids. */
  readonly id: string;
  readonly level: 'baseline' | 'restricted';
  /** Each implementation with the Kubernetes minor version from which it applies, in ascending order. */
  readonly since: readonly (readonly [minor: number, judge: PodCheckFunction])[];
  /** The id of a baseline check that is skipped when this one applies. */
  readonly replaces?: string;
}

/** The fields of both the pod and the container security context. */
export type SecurityContext = NonNullable<PodSpec['securityContext']> & NonNullable<Container['securityContext']>;

export const pluralize = (noun: string, count: number): string => (count === 1 ? noun : `${noun}s`);
export const listed = (texts: readonly string[]): string => texts.map((text) => `"${text}"`).join(', ');
export const sortedUnique = (texts: readonly string[]): string[] => [...new Set(texts)].sort();
export const named = (kind: 'container' | 'volume', names: readonly string[]): string =>
  `${pluralize(kind, names.length)} ${listed(names)}`;

export const namesOf = (containers: readonly Container[], matches: (container: Container) => boolean): string[] =>
  containers.filter(matches).map(({ name }) => name);

/**
 * Names what sets a forbidden value in its security context: the pod, containers, or both. Undefined if nothing does.
 */
export function settersOf(
  { spec, containers }: CheckedPod,
  isForbidden: (context: Partial<SecurityContext>) => boolean,
): string | undefined {
  const has = ({ securityContext }: Pick<PodSpec | Container, 'securityContext'>) =>
    securityContext !== undefined && isForbidden(securityContext as Partial<SecurityContext>);
  const names = namesOf(containers, has);
  const setters = [...(has(spec) ? ['pod'] : []), ...(names.length > 0 ? [named('container', names)] : [])];
  return setters.length > 0 ? setters.join(' and ') : undefined;
}

/** The sorted, distinct values of one field across the security contexts of a pod and its containers. */
export function valuesIn(
  { spec, containers }: CheckedPod,
  valueOf: (context: Partial<SecurityContext>) => string | undefined,
): string[] {
  const contexts = [spec, ...containers].map(({ securityContext }) => securityContext as Partial<SecurityContext>);
  return sortedUnique(contexts.flatMap((context) => (context && valueOf(context)) ?? []));
}

/** Skips the check for Windows pods, where its field has no meaning. */
export const exceptOnWindows =
  (check: PodCheckFunction): PodCheckFunction =>
  (pod) =>
    pod.spec.os?.name === 'windows' ? undefined : check(pod);

/** Skips the check for pods that run in their own user namespace. */
export const exceptInUserNamespace =
  (check: PodCheckFunction): PodCheckFunction =>
  (pod) =>
    pod.spec.hostUsers === false ? undefined : check(pod);
