/** Decides what a namespace that already exists takes from the backup. Pure. */
import { policyOf } from '../../../../admission/pod-security/policy-labels.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { RESTORING } from './restored-objects.js';

type Metadata = Pick<KubeObject['metadata'], 'labels' | 'annotations'>;

const ENFORCE = 'pod-security.kubernetes.io/enforce';
const LEVELS = ['privileged', 'baseline', 'restricted'];

const strictnessOf = ({ labels }: Metadata): number =>
  labels?.[ENFORCE] === undefined ? -1 : LEVELS.indexOf(policyOf(labels).policy.enforce.level);

/**
 * Returns a merge patch. What the namespace has stays, because an administrator may have restricted it that way. Of two
 * Pod Security levels, the stricter one applies, with its version.
 */
export function mergeNamespaceMetadata(existing: Metadata, restored: Metadata): object {
  // The first attempt has merged them, and an administrator may have corrected them since.
  if (existing.annotations?.[RESTORING]) return { annotations: { [RESTORING]: restored.annotations?.[RESTORING] } };
  const stricter = strictnessOf(restored) > strictnessOf(existing) ? restored : existing;
  const level = stricter.labels?.[ENFORCE] && {
    [ENFORCE]: stricter.labels[ENFORCE],
    [`${ENFORCE}-version`]: stricter.labels[`${ENFORCE}-version`] ?? null,
  };
  return {
    labels: { ...restored.labels, ...existing.labels, ...level },
    annotations: { ...restored.annotations, ...existing.annotations },
  };
}
