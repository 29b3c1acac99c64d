/**
 * Keeps a claim's `dataSource` and `dataSourceRef` in sync. The older `dataSource` supports only claims and snapshots.
 */
import type { IPersistentVolumeClaimSpec, ITypedLocalObjectReference } from '../../api/core-v1.js';
import type { Input } from '../input.js';

const isClassic = ({ kind, apiGroup = '' }: Input<ITypedLocalObjectReference>): boolean =>
  (kind === 'PersistentVolumeClaim' && apiGroup === '') ||
  (kind === 'VolumeSnapshot' && apiGroup === 'snapshot.storage.k8s.io');

/**
 * Returns the spec with both fields in sync and without the values that Kubernetes silently drops; the same spec if
 * nothing changes. `previous` is the spec before an update.
 */
export function withSources(
  spec: Input<IPersistentVolumeClaimSpec>,
  previous?: Input<IPersistentVolumeClaimSpec>,
): Input<IPersistentVolumeClaimSpec> {
  const wasSet = previous?.dataSource !== undefined || previous?.dataSourceRef !== undefined;
  // Cross-namespace sources are behind a feature gate that is disabled by default.
  const isCrossNamespace = spec.dataSourceRef?.namespace && !wasSet;
  const dataSourceRef = isCrossNamespace ? undefined : spec.dataSourceRef;
  const isKept = wasSet || dataSourceRef || (spec.dataSource && isClassic(spec.dataSource));
  const dataSource = isKept ? spec.dataSource : undefined;
  const mirrored = dataSourceRef?.namespace ? undefined : dataSourceRef;
  const next = { dataSource: dataSource ?? mirrored, dataSourceRef: dataSourceRef ?? dataSource };
  if (next.dataSource === spec.dataSource && next.dataSourceRef === spec.dataSourceRef) return spec;
  return { ...spec, ...next };
}
