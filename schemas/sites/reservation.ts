/** The nodes of a reserved site have a taint, which a pod tolerates by selecting the site or the node. Pure. */
import type { NodeTerm } from '../messages/auction.js';
import type { Node, PodSpec, Taint, Toleration } from '../meta/object.js';
import { SITE_LABEL, type SiteSettings } from './site.js';

/** Its value is the name of the site. */
export const RESERVED_TAINT = 'troupe.dev/reserved-site';
const HOSTNAME_LABEL = 'kubernetes.io/hostname';

const ANY_SITE: Toleration = { key: RESERVED_TAINT, operator: 'Exists', effect: 'NoSchedule' };

export const isReservation = ({ key, effect }: Taint): boolean => key === RESERVED_TAINT && effect === 'NoSchedule';

/** Adds, corrects or removes the taint. Returns the same Node if nothing changes. */
export function withReservation(node: Node, site: SiteSettings | undefined): Node {
  const before: readonly Taint[] = node.spec?.taints ?? [];
  const existing = before.find(isReservation);
  if (site?.reserved ? existing?.value === site.name : !existing) return node;
  const taints = before.filter((taint) => !isReservation(taint));
  if (site?.reserved) taints.push({ key: RESERVED_TAINT, value: site.name, effect: 'NoSchedule' });
  return { ...node, spec: { ...node.spec, taints: taints.length > 0 ? taints : undefined } };
}

const namesNodes = ({ matchExpressions = [], matchFields = [] }: NodeTerm): boolean =>
  [...matchFields, ...matchExpressions.filter(({ key }) => key === HOSTNAME_LABEL)].some(
    ({ operator }) => operator === 'In',
  );

/**
 * The pod's tolerations, and those that its choice of nodes implies. These are not stored, so they also apply to pods
 * and templates from before the reservation.
 */
export function effectiveTolerations(spec: Partial<PodSpec> = {}): readonly Toleration[] {
  const { nodeName, nodeSelector, affinity, tolerations = [] } = spec;
  if (nodeName || nodeSelector?.[SITE_LABEL] || nodeSelector?.[HOSTNAME_LABEL]) return [...tolerations, ANY_SITE];
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  if (!terms) return tolerations;
  const rules = terms.flatMap(({ matchExpressions = [] }) => matchExpressions.filter(({ key }) => key === SITE_LABEL));
  if (terms.every(namesNodes) || rules.some(({ operator }) => operator === 'Exists')) return [...tolerations, ANY_SITE];
  const sites = rules.flatMap(({ operator, values = [] }) => (operator === 'In' ? values : []));
  return [...tolerations, ...sites.map((value): Toleration => ({ ...ANY_SITE, operator: 'Equal', value }))];
}
