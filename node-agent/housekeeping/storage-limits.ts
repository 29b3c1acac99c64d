/**
 * Checks a pod's ephemeral storage limits. As with the kubelet, nothing prevents a pod from writing more, but it is
 * then evicted. Pure.
 */
import { podLimits } from '../../schemas/kinds/pod/pod-requests.js';
import { isCritical } from '../../schemas/kinds/pod/pod-priority.js';
import type { Pod } from '../../schemas/meta/object.js';
import { canonicalQuantity, quantityOfBytes, sumQuantities, valueOf } from '../../schemas/meta/quantity.js';
import { diskBytesOf, type PodFootprintUsage } from './pod-use.js';

const DISK = 'ephemeral-storage';

/** Whether the pod's disk usage needs to be measured. */
export function hasStorageLimit(pod: Pod): boolean {
  return sizedDirectories(pod).length > 0 || Boolean(podLimits(pod.spec)[DISK]);
}

/** Returns the disk-backed emptyDir volumes with a size limit. Memory-backed ones enforce their own. */
const sizedDirectories = ({ spec }: Pod) =>
  (spec.volumes ?? []).flatMap(({ name, emptyDir }) => {
    const { sizeLimit, medium } = emptyDir ?? {};
    return sizeLimit && medium !== 'Memory' && valueOf(sizeLimit) > 0 ? [{ name, sizeLimit }] : [];
  });

/** Returns the eviction message, or undefined while the pod is within its limits. */
export function findLimitViolation(pod: Pod, use: PodFootprintUsage, hasImageDisk: boolean): string | undefined {
  if (isCritical(pod)) return undefined;
  const directory = sizedDirectories(pod).find(
    ({ name, sizeLimit }) => (use.volumes.find((volume) => volume.name === name)?.bytes ?? 0) > valueOf(sizeLimit),
  );
  if (directory)
    return `Usage of EmptyDir volume ${quoted(directory.name)} exceeds the limit ${quoted(textOf(directory.sizeLimit))}. `;
  return findPodViolation(pod, use) ?? findContainerViolation(pod, use, hasImageDisk);
}

function findPodViolation({ spec }: Pod, use: PodFootprintUsage): string | undefined {
  const limit = podLimits(spec)[DISK];
  if (limit === undefined || diskBytesOf(use, 'all') <= limit) return undefined;
  const sidecars = (spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always');
  const limits = [...spec.containers, ...sidecars].flatMap(({ resources }) => resources?.limits?.[DISK] ?? []);
  const sum = sumQuantities(limits);
  // An init container may have a higher limit than their sum.
  const text = valueOf(sum) === limit ? sum : quantityOfBytes(limit);
  return `Pod ephemeral local storage usage exceeds the total limit of containers ${text}. `;
}

function findContainerViolation({ spec }: Pod, use: PodFootprintUsage, hasImageDisk: boolean): string | undefined {
  for (const { name, logBytes, layerBytes } of use.containers) {
    const limit = spec.containers.find((container) => container.name === name)?.resources?.limits?.[DISK];
    const written = logBytes + (hasImageDisk ? 0 : layerBytes);
    if (limit && valueOf(limit) > 0 && written > valueOf(limit))
      return `Container ${name} exceeded its local ephemeral storage limit ${quoted(textOf(limit))}. `;
  }
  return undefined;
}

const quoted = (text: string): string => JSON.stringify(text);

const textOf = (quantity: string | number): string => canonicalQuantity(quantity) ?? String(quantity);
