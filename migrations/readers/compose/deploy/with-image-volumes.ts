/** Workloads of releases before 0.3.0 may have no record of their image's VOLUME paths. */
import type { ImageVolumes } from '../../../../compose/deploy/image-volumes.js';
import type { Change } from '../../../../compose/deploy/revisions.js';
import { isWorkload } from '../../../../compose/deploy/stack-objects.js';

/** Adds the record to the workload as it was before the change, because a rollback needs it to find the data. */
export function withImageVolumes(change: Change, images: ImageVolumes): Change {
  const { before } = change;
  if (!before || !isWorkload(before)) return change;
  const annotations = { ...before.metadata.annotations, ...images.recordOf(before) };
  return { ...change, before: { ...before, metadata: { ...before.metadata, annotations } } };
}
