/**
 * The annotation that records when a CronJob's schedule last changed. Earlier times belonged to another schedule, so
 * they do not count as missed runs.
 */
import type { ICronJob } from '../../api/batch-v1.js';
import type { ObjectMeta } from '../../meta/object.js';
import { formatTime } from '../../meta/time.js';
import type { InputObject } from '../input.js';
import { STATE_PREFIX, withState } from '../../meta/state-annotations.js';

const SCHEDULED_SINCE = `${STATE_PREFIX}scheduled-since`;
/** The key of earlier versions. It stays until the CronJob's owner removes it or changes the schedule. */
const LEGACY_KEY = 'batch.troupe.dev/scheduled-since';

/** In RFC 3339. Only an earlier version leaves both keys, when it records a later change. */
export const scheduledSinceOf = ({ annotations }: ObjectMeta): string | undefined =>
  annotations?.[LEGACY_KEY] ?? annotations?.[SCHEDULED_SINCE];

/** Removes the annotation in place, because clients must not set it. */
export function dropScheduledSince(object: InputObject<ICronJob>): void {
  record(object, SCHEDULED_SINCE, undefined);
}

/** Sets the annotation on `next` in place: to now if the schedule changed, otherwise to its previous value. */
export function keepScheduledSince(next: InputObject<ICronJob>, previous: InputObject<ICronJob>, nowMs: number): void {
  const [{ schedule, timeZone }, now] = [previous.spec ?? {}, next.spec ?? {}]; // Validation happens later.
  const isSame = now.schedule === schedule && now.timeZone === timeZone;
  const isLegacy = isSame && [previous, next].every(({ metadata }) => metadata.annotations?.[LEGACY_KEY]);
  record(
    next,
    isLegacy ? LEGACY_KEY : SCHEDULED_SINCE,
    isSame ? scheduledSinceOf(previous.metadata) : formatTime(nowMs),
  );
}

function record(object: InputObject<ICronJob>, key: string, since: string | undefined): void {
  object.metadata = withState(object.metadata, { [LEGACY_KEY]: undefined, [SCHEDULED_SINCE]: undefined, [key]: since });
}
