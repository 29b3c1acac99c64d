/** The exponential backoff of an unschedulable pod. */
import { backOffMs } from '../../../schemas/back-off.js';
import { defaultConfiguration, type SchedulerConfiguration } from '../profiles/default-profile.js';

export type BackoffLimits = Pick<SchedulerConfiguration, 'podInitialBackoffMs' | 'podMaxBackoffMs'>;

/** Returns the delay after `attempts` consecutive failures. `attempts` must be at least 1. */
export function backoffMs(attempts: number, limits: BackoffLimits = defaultConfiguration): number {
  return backOffMs(Math.min(attempts - 1, 10), limits.podInitialBackoffMs, limits.podMaxBackoffMs);
}
