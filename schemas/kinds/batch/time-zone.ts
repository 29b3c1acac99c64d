/** Validates a CronJob's `timeZone`. */
import { timeZoneNames } from '../../go/time-zones.js';

/** Returns Kubernetes' error message for an invalid name, or undefined for a valid one. */
export function findTimeZoneError(name: string): string | undefined {
  if (name === '') return 'timeZone must be nil or non-empty string';
  if (name.toLowerCase() === 'local') {
    return 'timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones';
  }
  return timeZoneNames().has(name) ? undefined : `unknown time zone ${name}`;
}
