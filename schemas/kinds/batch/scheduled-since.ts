/**
 * The annotation that records when a CronJob's schedule last changed. Earlier times belonged to another schedule, so
 * they do not count as missed runs.
 */
import type { ICronJob } from '../../api/batch-v1.js';
import type { ObjectMeta } from '../../meta/object.js';
import { formatTime } from '../../meta/time.js';
import type { InputObject } from '../input.js';

export const SCHEDULED_SINCE = 'batch.troupe.dev/scheduled-since';

/** Removes the annotation in place, because clients must not set it. */
export function dropScheduledSince({ metadata }: InputObject<ICronJob>): void {
  setAnnotation(metadata, undefined);
}

/** Sets the annotation on `next` in place: to now if the schedule changed, otherwise to its previous value. */
export function keepScheduledSince(next: InputObject<ICronJob>, previous: InputObject<ICronJob>, nowMs: number): void {
  const [{ schedule, timeZone }, now] = [previous.spec ?? {}, next.spec ?? {}]; // Validation happens later.
  const isSame = now.schedule === schedule && now.timeZone === timeZone;
  setAnnotation(next.metadata, isSame ? previous.metadata.annotations?.[SCHEDULED_SINCE] : formatTime(nowMs));
}

function setAnnotation(metadata: ObjectMeta, since: string | undefined): void {
  if (metadata.annotations?.[SCHEDULED_SINCE] === since) return;
  const { [SCHEDULED_SINCE]: _, ...others } = metadata.annotations ?? {};
  const annotations = since === undefined ? others : { ...others, [SCHEDULED_SINCE]: since };
  if (Object.keys(annotations).length > 0) metadata.annotations = annotations;
  else delete metadata.annotations;
}
