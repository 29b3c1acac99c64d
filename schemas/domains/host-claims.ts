/** Finds the Ingress that takes the requests for a stack's domain. Pure. */
import type { IIngress } from '../api/networking-v1.js';
import type { KubeObject } from '../meta/object.js';

const CANARY = 'nginx.ingress.kubernetes.io/canary';
const CLASS_ANNOTATION = 'kubernetes.io/ingress.class';
/** A class is assigned at creation, and is usually this one. */
const USUAL_CLASS = 'troupe';

export const ingressSpecOf = (ingress: Readonly<Record<string, unknown>>): NonNullable<IIngress['spec']> =>
  ingress['spec'] ?? {};

/** What decides a conflict. It is small, so that it can be cached for every Ingress. */
export interface HostClaim {
  /** `NAMESPACE/NAME` */
  readonly key: string;
  readonly className: string;
  /** The hosts whose root path the Ingress serves. Other paths of a host can be shared. */
  readonly hosts: readonly string[];
  /** The lowest wins. An Ingress that does not exist yet comes last. */
  readonly rank: string;
}

export function hostClaimOf(ingress: KubeObject): HostClaim {
  const { namespace, name, creationTimestamp, annotations = {} } = ingress.metadata;
  const { rules = [], ingressClassName = annotations[CLASS_ANNOTATION] ?? USUAL_CLASS } = ingressSpecOf(ingress);
  const roots = rules.filter(({ http }) =>
    http?.paths.some(({ path, pathType }) => (path || '/') === '/' && pathType !== 'Exact'),
  );
  const key = `${namespace}/${name}`;
  const hosts = annotations[CANARY] === 'true' ? [] : roots.flatMap(({ host }) => host ?? []);
  return { key, className: ingressClassName, hosts, rank: `${creationTimestamp || '~'} ${key}` };
}

export const takesHostOf = (other: HostClaim, own: HostClaim): boolean =>
  other.rank < own.rank && other.className === own.className && own.hosts.some((host) => other.hosts.includes(host));
