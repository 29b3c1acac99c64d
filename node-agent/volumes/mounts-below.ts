/** Finds the mount points that containers nest inside a volume. Pure. */
import { posix } from 'node:path';
import type { Pod } from '../../schemas/meta/object.js';

/** Returns unique paths relative to the volume's root, without `..`. */
export function mountsBelow({ spec }: Pod, volume: string): ReadonlySet<string> {
  const below = new Set<string>();
  for (const { volumeMounts = [] } of [...(spec.initContainers ?? []), ...spec.containers]) {
    for (const outer of volumeMounts) {
      // With a subPath, the mount path is not the volume's root.
      if (outer.name !== volume || outer.subPath || outer.subPathExpr) continue;
      for (const { mountPath } of volumeMounts) {
        const relativePath = posix.relative(outer.mountPath, mountPath);
        if (relativePath !== '' && relativePath.split('/')[0] !== '..') below.add(relativePath);
      }
    }
  }
  return below;
}
