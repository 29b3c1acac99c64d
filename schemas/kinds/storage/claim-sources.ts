/** What a new volume is filled from: one thing under two names, of which the older knows only claims and snapshots. */
import type { IPersistentVolumeClaimSpec, ITypedLocalObjectReference } from 'kubernetes-models/v1';
import type { Input } from '../input.js';

const isClassic = ({ kind, apiGroup = '' }: Input<ITypedLocalObjectReference>): boolean =>
  (kind === 'PersistentVolumeClaim' && apiGroup === '') ||
  (kind === 'VolumeSnapshot' && apiGroup === 'snapshot.storage.k8s.io');

/** The spec with the same under both names, or without what Kubernetes drops silently; itself if nothing changes. `previous` is the spec before an update. */
export function withSources(
  spec: Input<IPersistentVolumeClaimSpec>,
  previous?: Input<IPersistentVolumeClaimSpec>,
): Input<IPersistentVolumeClaimSpec> {
  const wasSet = previous?.dataSource !== undefined || previous?.dataSourceRef !== undefined;
  // Sources in other namespaces are behind a feature gate that is closed by default.
  const isForeign = spec.dataSourceRef?.namespace && !wasSet;
  const dataSourceRef = isForeign ? undefined : spec.dataSourceRef;
  const isKept = wasSet || dataSourceRef || (spec.dataSource && isClassic(spec.dataSource));
  const dataSource = isKept ? spec.dataSource : undefined;
  const mirrored = dataSourceRef?.namespace ? undefined : dataSourceRef;
  const next = { dataSource: dataSource ?? mirrored, dataSourceRef: dataSourceRef ?? dataSource };
  if (next.dataSource === spec.dataSource && next.dataSourceRef === spec.dataSourceRef) return spec;
  return { ...spec, ...next };
}
