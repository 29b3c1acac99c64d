/** Gathers the evidence of whether any controller serves an Ingress, and words the answer. Pure. */
import type { IngressEvidence, RouteReason } from '../../health/route-health.js';
import { ingressClassFeed, ingressFeed } from '../../schemas/messages/ingress-feeds.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { servedClasses } from '../ingress/served-classes.js';
import type { Explanation } from './failure-text.js';

export const classNameOf = (ingress: KubeObject): string => ingressFeed.project(ingress)?.className ?? '';

export const hasAddress = ({ status }: KubeObject): boolean => status?.loadBalancer?.ingress?.length > 0;

/** The names of the classes that Troupe's ingress proxy serves. */
export function ownClassesOf(classes: readonly KubeObject[]): ReadonlySet<string> {
  const items = classes.flatMap((one) => {
    const item = ingressClassFeed.project(one);
    return item ? [[one.metadata.name, item] as const] : [];
  });
  return servedClasses(items);
}

export function ingressEvidenceOf(
  ingress: KubeObject,
  cluster: Pick<IngressEvidence, 'classes' | 'hasServedSibling' | 'podLabels'>,
): IngressEvidence {
  const className = classNameOf(ingress);
  const isOwnClass = ownClassesOf(cluster.classes).has(className);
  return { ...cluster, className, isOwnClass, hasAddress: hasAddress(ingress) };
}

export const UNSERVED_REASONS = ['NoClass', 'ClassNotFound', 'ControllerAbsent'] as const satisfies RouteReason[];
export type UnservedReason = (typeof UNSERVED_REASONS)[number];

export function explainUnservedIngress(reason: UnservedReason, className: string): Explanation {
  const says = {
    NoClass: 'it names no IngressClass, and no controller serves such Ingresses',
    ClassNotFound: `its IngressClass ${className} does not exist`,
    ControllerAbsent: `it has no address, and no controller of its IngressClass ${className} seems to run`,
  }[reason];
  const remedy =
    "set its ingressClassName to a class that is served, such as troupe, or install its class's controller";
  return { says, remedy };
}
