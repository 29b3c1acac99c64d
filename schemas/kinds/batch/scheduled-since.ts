/** When the schedule of a CronJob was changed last: earlier times were those of another schedule, and no run is made up for them. */
import type { ICronJob } from 'kubernetes-models/batch/v1';
import type { ObjectMeta } from '../../meta/object.js';
import { formatTime } from '../../meta/time.js';
import type { InputObject } from '../input.js';

export const SCHEDULED_SINCE = 'batch.troupe.dev/scheduled-since';

/** In place. Nobody else can write the annotation. */
export function dropScheduledSince({ metadata }: InputObject<ICronJob>): void {
  setAnnotation(metadata, undefined);
}

/** In place on `next`. */
export function keepScheduledSince(next: InputObject<ICronJob>, previous: InputObject<ICronJob>, nowMs: number): void {
  const [{ schedule, timeZone }, now] = [previous.spec ?? {}, next.spec ?? {}]; // What is not valid is judged later.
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
