/** The checks behind the VolumeRestrictions and NodeVolumeLimits filters: conflicts between the volumes of pods. */
import type { MountedDisk } from '../../../schemas/messages/auction.js';

export const TAKEN_DISK = 'node(s) had no available disk';
export const TAKEN_CLAIM =
  'node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod';
export const TOO_MANY_VOLUMES = 'node(s) exceed max volume count';

export const ONE_POD = 'ReadWriteOncePod';

/** A volume that a CSI driver attaches to a node. It counts once, however many pods share it. */
export interface Attachment {
  readonly driver: string;
  readonly volume: string;
}

const collide = (a: MountedDisk, b: MountedDisk): boolean => a.id === b.id && !(a.isShareable && b.isShareable);

export const isDiskTaken = (wanted: readonly MountedDisk[], existing: Iterable<MountedDisk>): boolean =>
  [...existing].some((disk) => wanted.some((each) => collide(each, disk)));

/** True if adding the wanted volumes would exceed a driver's attachment limit. */
export function exceedsLimits(
  wanted: readonly Attachment[],
  existing: Iterable<Attachment>,
  limits: ReadonlyMap<string, number>,
): boolean {
  const attached = new Map<string, Set<string>>();
  const attach = ({ driver, volume }: Attachment) => {
    const volumes = attached.get(driver);
    if (volumes) volumes.add(volume);
    else attached.set(driver, new Set([volume]));
  };
  for (const each of existing) attach(each);
  const drivers = new Set(
    wanted.filter(({ driver, volume }) => !attached.get(driver)?.has(volume)).map(({ driver }) => driver),
  );
  for (const each of wanted) attach(each);
  return [...drivers].some((driver) => attached.get(driver)!.size > (limits.get(driver) ?? Number.POSITIVE_INFINITY));
}
