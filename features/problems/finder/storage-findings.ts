/** Finds what is wrong with claims and volumes. Pure. */
import type { ClaimUsage } from '../../../schemas/messages/node-usage.js';
import type {
  KubeObject,
  PersistentVolume,
  PersistentVolumeClaim,
  StorageClass,
} from '../../../schemas/meta/object.js';
import { shellWord } from '../../../schemas/text/shell-word.js';
import { type Finding, type Lookup, MINUTE, SECOND, sentence, timeOr } from './finding.js';
import { isForMembers } from './member-workload-findings.js';

const FAILED_GRACE_MS = 10 * SECOND;
const PROVISIONING_GRACE_MS = 5 * MINUTE;
const USED_FRACTION_MAX = 0.9;
const FULL_FRACTION = 0.97;

export function findInClaim(object: KubeObject): Finding[] {
  const { metadata, spec, status } = object as PersistentVolumeClaim;
  const sinceMs = timeOr(object);
  if (status?.phase === 'Lost') return findInLostClaim(object as PersistentVolumeClaim);
  if (status?.phase === 'Bound' || metadata.deletionTimestamp) return [];
  const pending = {
    reason: 'ClaimPending',
    sinceMs,
    cause: 'The claim has no volume, so pods that mount it cannot start.',
    advice: 'Check that its StorageClass exists and has a running provisioner, or create a matching volume.',
    command: 'kubectl get storageclasses',
    async unless(lookup) {
      // The hub knows neither a member's classes nor its pods. A workload that waits for the claim is reported itself.
      if (await isForMembers(object, lookup)) return true;
      // Such a claim is meant to wait until a pod that mounts it is scheduled.
      const storageClass = await lookup('storageclasses.storage.k8s.io', spec.storageClassName ?? '');
      const isLazy = (storageClass as StorageClass | undefined)?.volumeBindingMode === 'WaitForFirstConsumer';
      return isLazy && !spec.volumeName && !metadata.annotations?.['volume.kubernetes.io/selected-node'];
    },
  } satisfies Finding;
  const reasons = ['ProvisioningFailed', 'VolumeMismatch', 'FailedBinding'];
  return [
    { ...pending, graceMs: FAILED_GRACE_MS, event: { reasons, isRequired: true } },
    { ...pending, graceMs: PROVISIONING_GRACE_MS, event: { reasons: ['ExternalProvisioning'] } },
  ];
}

/** The first finding that applies names the cause. */
function findInLostClaim(claim: PersistentVolumeClaim): Finding[] {
  const { name, namespace } = claim.metadata;
  const { volumeName } = claim.spec;
  const common = { reason: 'VolumeFailed', sinceMs: timeOr(claim) } as const;
  if (!volumeName) {
    const cause = 'The claim is marked as bound, but names no volume.';
    return [{ ...common, cause, advice: 'Create it again without the annotation pv.kubernetes.io/bind-completed.' }];
  }
  const volumeOf = async (lookup: Lookup) =>
    (await lookup('persistentvolumes', volumeName)) as PersistentVolume | undefined;
  return [
    {
      ...common,
      cause: `The claim's volume ${volumeName} no longer exists.`,
      advice: 'Restore the volume, or create a new claim.',
      unless: async (lookup) => (await volumeOf(lookup)) !== undefined,
    },
    {
      ...common,
      cause: `The claim's volume ${volumeName} exists, but is reserved for an earlier claim of this name, as after an import.`,
      advice: "If the volume's data belongs to this claim, remove the old UID from the volume's claimRef.",
      command: `kubectl patch persistentvolume ${shellWord(volumeName)} -p '{"spec":{"claimRef":{"uid":null}}}'`,
      async unless(lookup) {
        const claimRef = (await volumeOf(lookup))?.spec.claimRef;
        return claimRef?.name !== name || claimRef.namespace !== namespace;
      },
    },
    {
      ...common,
      cause: `The claim's volume ${volumeName} exists, but is bound to another claim.`,
      advice: 'Create a new claim. A volume serves only one.',
      command: `kubectl describe persistentvolume ${shellWord(volumeName)}`,
    },
  ];
}

export function findInVolume(object: KubeObject): Finding[] {
  const { status } = object as PersistentVolume;
  if (status?.phase !== 'Failed') return [];
  const cause = `The volume could not be reclaimed: ${sentence(status.message)}`;
  const advice = 'Remove its data by hand, then delete the PersistentVolume.';
  return [{ reason: 'VolumeFailed', sinceMs: timeOr(object, status.lastPhaseTransitionTime), cause, advice }];
}

export function findFullVolume({ usedFraction, usedInodesFraction }: ClaimUsage, nowMs: number): Finding[] {
  const fraction = Math.max(usedFraction, usedInodesFraction);
  if (!(fraction >= USED_FRACTION_MAX)) return [];
  const what = usedFraction >= usedInodesFraction ? 'space' : 'inodes';
  const cause = `The file system of the claim's volume has used ${Math.floor(fraction * 100)}% of its ${what}.`;
  const advice = "Delete data or expand the claim. A local volume shares its node's disk.";
  return [{ reason: fraction >= FULL_FRACTION ? 'VolumeFull' : 'VolumeFillingUp', sinceMs: nowMs, cause, advice }];
}
