/** Finds the storage that pods can share. Pure. */
import path from 'node:path';
import type { PodSpec } from '../../meta/object.js';

/**
 * Returns the host directories and claims that the pod mounts writable. Read-only mounts neither block nor wait for
 * other pods.
 */
export function writableStorageOf({ metadata, spec }: { metadata: { namespace?: string }; spec: PodSpec }): string[] {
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
