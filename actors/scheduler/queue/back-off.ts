/** How long a pod that nobody took rests before it may be tried again. */
import { defaultConfiguration, type SchedulerConfiguration } from '../profiles/default-profile.js';

export type BackOff = Pick<SchedulerConfiguration, 'podInitialBackoffMs' | 'podMaxBackoffMs'>;

/** After so many failed attempts in a row, at least one. */
export function backoffMs(attempts: number, limits: BackOff = defaultConfiguration): number {
  return Math.min(limits.podInitialBackoffMs * 2 ** Math.min(attempts - 1, 10), limits.podMaxBackoffMs);
}
