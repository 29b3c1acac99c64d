/** What the checks of the Pod Security Standards are made of: https://kubernetes.io/docs/concepts/security/pod-security-standards/. Their texts are Kubernetes'. */
import type { Container, PodSpec } from '../../schemas/meta/object.js';

export interface JudgedPod {
  readonly annotations: Readonly<Record<string, string>>;
  readonly spec: PodSpec;
  /** All of them: init containers, containers, ephemeral containers. */
  readonly containers: readonly Container[];
}

export interface Violation {
  readonly reason: string;
  /** Who does what. */
  readonly detail: string;
}

export type Judge = (pod: JudgedPod) => Violation | undefined;

export interface Check {
  /** As Kubernetes calls it: violations are told in this order. */
  readonly id: string;
  readonly level: 'baseline' | 'restricted';
  /** The minor versions of Kubernetes from which on it judges so, ascending. */
  readonly since: readonly (readonly [minor: number, judge: Judge])[];
  /** The id of a check of the level baseline that is left out where this one judges. */
  readonly replaces?: string;
}

/** What may be set for a whole pod and for a container. */
export type SecurityContext = NonNullable<PodSpec['securityContext']> & NonNullable<Container['securityContext']>;

export const counted = (one: string, count: number): string => (count === 1 ? one : `${one}s`);
export const listed = (texts: readonly string[]): string => texts.map((text) => `"${text}"`).join(', ');
export const sortedOnce = (texts: readonly string[]): string[] => [...new Set(texts)].sort();
export const named = (kind: 'container' | 'volume', names: readonly string[]): string =>
  `${counted(kind, names.length)} ${listed(names)}`;

export const namesOf = (containers: readonly Container[], isMeant: (container: Container) => boolean): string[] =>
  containers.filter(isMeant).map(({ name }) => name);

/** Who has what is forbidden in its security context: the pod, containers, or both. Undefined where nobody has. */
export function settersOf(
  { spec, containers }: JudgedPod,
  isForbidden: (context: Partial<SecurityContext>) => boolean,
): string | undefined {
  const has = ({ securityContext }: Pick<PodSpec | Container, 'securityContext'>) =>
    securityContext !== undefined && isForbidden(securityContext as Partial<SecurityContext>);
  const names = namesOf(containers, has);
  const setters = [...(has(spec) ? ['pod'] : []), ...(names.length > 0 ? [named('container', names)] : [])];
  return setters.length > 0 ? setters.join(' and ') : undefined;
}

/** A value in the security contexts of a pod and its containers, sorted; each once. */
export function valuesIn(
  { spec, containers }: JudgedPod,
  valueOf: (context: Partial<SecurityContext>) => string | undefined,
): string[] {
  const contexts = [spec, ...containers].map(({ securityContext }) => securityContext as Partial<SecurityContext>);
  return sortedOnce(contexts.flatMap((context) => (context && valueOf(context)) ?? []));
}

/** The same check, but for pods that run on Windows, where its field has no meaning. */
export const exceptOnWindows =
  (judge: Judge): Judge =>
  (pod) =>
    pod.spec.os?.name === 'windows' ? undefined : judge(pod);

/** The same check, but for pods whose users are others on the node. */
export const exceptWithOwnUsers =
  (judge: Judge): Judge =>
  (pod) =>
    pod.spec.hostUsers === false ? undefined : judge(pod);
