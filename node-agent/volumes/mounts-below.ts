/** Finds the mount points that containers nest inside volumes. Pure. */
import { posix } from 'node:path';
import type { Pod } from '../../schemas/meta/object.js';

/** Returns, by volume, paths relative to its root, without `..`. A mount point lies in the nearest mount above it. */
export function mountsBelow({ spec }: Pod): ReadonlyMap<string, ReadonlySet<string>> {
  const below = new Map<string, Set<string>>();
  for (const { volumeMounts = [] } of [...(spec.initContainers ?? []), ...spec.containers]) {
    const mounts = volumeMounts
      .map((mount) => ({ ...mount, path: posix.join('/', mount.mountPath, '/') }))
      .sort((a, b) => (a.path < b.path ? -1 : a.path > b.path ? 1 : 0));
    const above: typeof mounts = [];
    for (const mount of mounts) {
      while (above.length > 0 && !mount.path.startsWith(above.at(-1)!.path)) above.pop();
      const outer = above.at(-1);
      above.push(mount);
      // With a subPath, the mount path is not the volume's root.
      if (!outer || outer.path === mount.path || outer.subPath || outer.subPathExpr) continue;
      const paths = below.get(outer.name) ?? new Set<string>();
      below.set(outer.name, paths.add(mount.path.slice(outer.path.length, -1)));
    }
  }
  return below;
}
