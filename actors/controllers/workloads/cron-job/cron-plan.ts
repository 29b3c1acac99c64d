/** The input and output of a CronJob's decision. */
import type { Draft } from '../../../../runtime/writes/resource-client.js';
import type { CronJob, Job } from '../../../../schemas/meta/object.js';
import type { EventText } from '../pod-event-messages.js';

export interface CronObservation {
  readonly cronJob: CronJob;
  /** The Jobs that the CronJob controls. */
  readonly jobs: readonly Job[];
  /** UIDs of active Jobs that are confirmed to be gone. */
  readonly missing: ReadonlySet<string>;
  /** When CronJobs first ran in this cluster. Runs that were due earlier are not started. */
  readonly firstStartMs: number;
  readonly nowMs: number;
  /** The site to which its pods are bound, if that is offline. */
  readonly offlineSite?: string | undefined;
}

/** An event that is recorded once per subject, however often it is observed. */
export interface CronEvent extends EventText {
  /** The subject: a Job's UID, a scheduled time or the schedule. */
  readonly subject: string;
}

export const normal = (reason: string, message: string, subject: string): CronEvent => ({
  type: 'Normal',
  reason,
  message,
  subject,
});
export const warning = (reason: string, message: string, subject: string): CronEvent => ({
  type: 'Warning',
  reason,
  message,
  subject,
});

/** The actions are applied in field order. */
export interface CronPlan {
  readonly events: readonly CronEvent[];
  readonly remove: readonly Job[];
  readonly create?: Draft;
  readonly status: NonNullable<CronJob['status']>;
  /** When the decision will change through the passage of time alone. */
  readonly requeueAtMs?: number | undefined;
}
