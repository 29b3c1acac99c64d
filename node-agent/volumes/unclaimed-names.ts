/** The names of the directories that hold a stack's VOLUME paths without a claim. Pure. */
import { builtInStorageClass } from '../../schemas/kinds/storage/directory-volumes.js';
import type { DeletedClaim } from '../../schemas/messages/deleted-volumes.js';
import { anonymousClaimPrefix, hashOf } from '../../schemas/stacks/object-names.js';

/** The subdirectory of the data directory that holds them between pods. */
export const unclaimedVolumes = 'unclaimed-volumes';

const PATH_HASH_LENGTH = 16;

export interface VolumeOwner {
  readonly namespace: string;
  /** Tells namespaces of one name apart: the UID or, until that is known, the pod's creation time in milliseconds. */
  readonly scope: string;
  readonly stackHash: string;
}

export interface RetainedVolume extends VolumeOwner {
  readonly name: string;
  readonly podUid: string;
}

/** Among a pod's files. Running pods have directories of this name, so it must not change. */
export const directoryNameOf = ({ name }: { name: string }, path: string): string =>
  `${name}-${hashOf(path, PATH_HASH_LENGTH)}`;

export const containerOf = (name: string): string => name.slice(0, -PATH_HASH_LENGTH - 1);

export const isProvisional = ({ scope }: VolumeOwner): boolean => /^\d+$/.test(scope);

export const formatOwner = ({ namespace, scope, stackHash }: VolumeOwner): string =>
  `${namespace}_${scope}_${stackHash}`;

export const formatRetained = (volume: RetainedVolume): string =>
  `${formatOwner(volume)}_${volume.name}_${volume.podUid}`;

export function parseRetained(entry: string): RetainedVolume | undefined {
  const [namespace = '', scope = '', stackHash = '', name = '', podUid] = entry.split('_');
  return podUid ? { namespace, scope, stackHash, name, podUid } : undefined;
}

/** How `troupe volume` shows the directory. */
export function asDeletedClaim(volume: RetainedVolume): DeletedClaim {
  const { namespace, scope, name, podUid } = volume;
  return {
    namespace,
    claim: anonymousClaimPrefix(containerOf(name)) + name.slice(-PATH_HASH_LENGTH).slice(0, hashOf('').length),
    volume: `unclaimed-${hashOf(name + podUid, 16)}`,
    storageClassName: builtInStorageClass(false).metadata.name,
    ...(!isProvisional(volume) && { namespaceUid: scope }),
  };
}
