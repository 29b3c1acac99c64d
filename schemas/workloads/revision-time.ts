/** A rollback reuses an old ReplicaSet or ControllerRevision, so an annotation dates the new revision. Pure. */
import type { ObjectMeta } from '../meta/object.js';
import { formatTime } from '../meta/time.js';

/** `REVISION TIME`. The number exposes a value that an older controller has copied, or has failed to update. */
export const REVISION_TIME = 'troupe.dev/revision-time';

export const revisionTimeAnnotation = (revision: number | bigint, nowMs: number | undefined): Record<string, string> =>
  nowMs === undefined ? {} : { [REVISION_TIME]: `${revision} ${formatTime(nowMs)}` };

export function revisionTimeOf({ annotations, creationTimestamp }: ObjectMeta, revision: number): string {
  const [number, time] = annotations?.[REVISION_TIME]?.split(' ') ?? [];
  return (number === String(revision) && time) || creationTimestamp;
}
