/** Ranks pods for eviction when a node runs out of a resource, with the kubelet's order and messages. Pure. */
import { isCritical } from '../../schemas/kinds/pod/pod-priority.js';
import type { Container } from '../../schemas/meta/object.js';
import { canonicalQuantity, quantityOfBytes, valueOf } from '../../schemas/meta/quantity.js';
import {
  type ContainerUse,
  type DiskPart,
  diskBytesOf,
  type PodFootprintUsage,
  requestOf,
  sumOf,
  type UsingPod,
} from './pod-use.js';
import type { Shortage } from './thresholds.js';

/**
 * Orders pods by whether they exceed their request, then by ascending priority, then by how far they exceed the
 * request. Critical pods are never evicted.
 */
export function evictionOrder<T extends UsingPod>(
  pods: readonly T[],
  { resource, signal }: Pick<Shortage, 'resource' | 'signal'>,
  hasImageDisk: boolean,
): T[] {
  const part = diskPartOf(signal, hasImageDisk);
  const ranked = pods
    .filter(({ pod }) => !isCritical(pod))
    .map((one) => {
      const used = one.use ? usedOf(one.use, resource, part) : Number.POSITIVE_INFINITY;
      // Like the kubelet, subtract the request in bytes even from a number of inodes.
      const request =
        resource === 'pids' ? 0 : requestOf(one.pod, resource === 'inodes' ? 'ephemeral-storage' : resource);
      const exceeds = resource !== 'pids' && used > requestOf(one.pod, resource);
      return {
        one,
        exceeds,
        isUnknown: resource !== 'pids' && !one.use,
        priority: one.pod.spec.priority ?? 0,
        excess: used - request,
      };
    });
  ranked.sort(
    (a, b) =>
      Number(b.isUnknown) - Number(a.isUnknown) ||
      Number(b.exceeds) - Number(a.exceeds) ||
      a.priority - b.priority ||
      b.excess - a.excess,
  );
  return ranked.map(({ one }) => one);
}

export const diskPartOf = (signal: Shortage['signal'], hasImageDisk: boolean): DiskPart =>
  hasImageDisk ? (signal.startsWith('imagefs') ? 'images' : 'others') : 'all';

export function usedOf(use: PodFootprintUsage, resource: Shortage['resource'], part: DiskPart): number {
  if (resource === 'memory') return use.memoryBytes;
  if (resource === 'pids') return use.processes;
  if (resource === 'ephemeral-storage') return diskBytesOf(use, part);
  return part === 'images' ? 0 : sumOf(use.volumes, ({ inodes }) => inodes);
}

/** Returns the eviction message, which names the containers that exceed their requests. */
export function evictionMessage(
  { pod, use }: UsingPod,
  { resource, text }: Pick<Shortage, 'resource' | 'text'>,
): string {
  const start = `The node was low on resource: ${resource}. ${text}`;
  if (!use || (resource !== 'memory' && resource !== 'ephemeral-storage')) return start;
  const exceeded = (what: string, used: number, request: string) =>
    `${what} was using ${quantityOfBytes(used)}, request is ${request}, has larger consumption of ${resource}. `;
  const whole = resource === 'memory' ? pod.spec.resources?.requests?.[resource] : undefined;
  const ofPod = whole === undefined ? '' : exceeded(`Pod ${pod.metadata.name}`, use.memoryBytes, textOf(whole));
  const all = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])];
  const ofContainers = use.containers.map((container) => {
    const request = requestIn(
      all.find(({ name }) => name === container.name),
      resource,
    );
    const used = resource === 'memory' ? container.memoryBytes : writtenBy(container);
    return request !== undefined && used > valueOf(request)
      ? exceeded(`Container ${container.name}`, used, textOf(request))
      : '';
  });
  return start + ofPod + ofContainers.join('');
}

/** Returns undefined for a container that cannot have requests, such as an ephemeral one. */
function requestIn(container: Container | undefined, resource: 'memory' | 'ephemeral-storage'): string | undefined {
  return container && String(container.resources?.requests?.[resource] ?? '0');
}

const writtenBy = ({ layerBytes, logBytes }: ContainerUse): number => layerBytes + logBytes;

const textOf = (quantity: string | number): string => canonicalQuantity(quantity) ?? String(quantity);
