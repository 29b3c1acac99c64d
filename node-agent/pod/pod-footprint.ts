/**
 * The node resources that one pod occupies: requests, host ports and directories. They are also stored in a sandbox
 * label, for agents that no longer know the pod. Pure.
 */
import path from 'node:path';
import { type Amounts, hostPortsOf, podRequests } from '../../schemas/kinds/pod/pod-requests.js';
import type { Pod } from '../../schemas/meta/object.js';

export interface PodFootprint {
  readonly amounts: Amounts;
  /** `protocol/port/ip`, so that the ports of two pods can be compared. */
  readonly ports: readonly string[];
  /** Shared storage that the pod writes to: host directories, and claims as `namespace/name`. */
  readonly folders: readonly string[];
}

export function footprintOf(pod: Pod): PodFootprint {
  return { amounts: podRequests(pod.spec), ports: portsOf(pod), folders: writableStorageOf(pod) };
}

export const portsOf = (pod: Pod): string[] =>
  hostPortsOf(pod.spec).map(({ protocol, port, ip }) => `${protocol}/${port}/${ip}`);

/**
 * Returns the host directories and claims that the pod mounts writable. Read-only mounts neither block nor wait for
 * other pods.
 */
export function writableStorageOf({ metadata, spec }: Pod): string[] {
  if (!spec.volumes?.length) return [];
  const mounts = [...spec.containers, ...(spec.initContainers ?? [])].flatMap(({ volumeMounts }) => volumeMounts ?? []);
  const written = new Set(mounts.flatMap(({ name, readOnly }) => (readOnly ? [] : [name])));
  return spec.volumes.flatMap(({ name, hostPath, persistentVolumeClaim: claim }) => {
    if (!written.has(name)) return [];
    if (claim) return claim.readOnly ? [] : [`${metadata.namespace}/${claim.claimName}`];
    const isDirectory = hostPath && (!hostPath.type || hostPath.type.startsWith('Directory'));
    return isDirectory ? [path.resolve('/', hostPath.path)] : [];
  });
}

/** Whether a path in one list equals or contains a path in the other. */
export function overlaps(directories: readonly string[], others: readonly string[]): boolean {
  const isWithin = (inner: string, outer: string) =>
    inner === outer || inner.startsWith(outer === '/' ? '/' : `${outer}/`);
  return directories.some((directory) =>
    others.some((other) => isWithin(directory, other) || isWithin(other, directory)),
  );
}

export const serializeFootprint = (pod: Pod): string => JSON.stringify(footprintOf(pod));

/** Returns undefined if the label is missing or invalid. Sandboxes of earlier versions do not have it. */
export function parseFootprint(text: string | undefined): PodFootprint | undefined {
  if (!text) return undefined;
  try {
    const { amounts, ports, folders } = JSON.parse(text) as Partial<PodFootprint>;
    return amounts && Array.isArray(ports) && Array.isArray(folders) ? { amounts, ports, folders } : undefined;
  } catch {
    return undefined;
  }
}
