/**
 * The annotation that records when a CronJob's schedule last changed. Earlier times belonged to another schedule, so
 * they do not count as missed runs.
 */
import {
  readScheduledSince,
  underCurrentKey,
  underStoredKey,
} from '../../../migrations/readers/schemas/kinds/batch/scheduled-since.js';
import type { ICronJob } from '../../api/batch-v1.js';
import type { ObjectMeta } from '../../meta/object.js';
import { formatTime } from '../../meta/time.js';
import type { InputObject } from '../input.js';
import { STATE_PREFIX, withState } from '../../meta/state-annotations.js';

const SCHEDULED_SINCE = `${STATE_PREFIX}scheduled-since`;

/** In RFC 3339. */
export const scheduledSinceOf = (metadata: ObjectMeta): string | undefined =>
  readScheduledSince(metadata, SCHEDULED_SINCE);

/** Removes the annotation in place, because clients must not set it. */
export function dropScheduledSince(object: InputObject<ICronJob>): void {
  object.metadata = withState(object.metadata, underCurrentKey(SCHEDULED_SINCE, undefined));
}

/** Sets the annotation on `next` in place: to now if the schedule changed, otherwise to its previous value. */
export function keepScheduledSince(next: InputObject<ICronJob>, previous: InputObject<ICronJob>, nowMs: number): void {
  const [{ schedule, timeZone }, now] = [previous.spec ?? {}, next.spec ?? {}]; // Validation happens later.
  const isSame = now.schedule === schedule && now.timeZone === timeZone;
  const changes = isSame
    ? underStoredKey(SCHEDULED_SINCE, previous.metadata, next.metadata)
    : underCurrentKey(SCHEDULED_SINCE, formatTime(nowMs));
  next.metadata = withState(next.metadata, changes);
}
