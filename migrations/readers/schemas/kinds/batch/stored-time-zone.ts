import { hasOffsets } from '../../../../../schemas/go/zone-offset.js';
import { findTimeZoneError } from '../../../../../schemas/kinds/batch/time-zone.js';

/**
 * Validates the time zone of a stored CronJob. Earlier versions accepted every name that `Intl` knows, such as
 * `europe/berlin`, and those CronJobs must keep running.
 */
export function findStoredTimeZoneError(name: string): string | undefined {
  const problem = findTimeZoneError(name);
  return problem !== undefined && /^[a-z]/i.test(name) && hasOffsets(name) ? undefined : problem;
}
