/** Assesses a Job or a CronJob by its status. Pure. */
import { REPLICAS_AVAILABLE } from '../schemas/federation/federation-report.js';
import { conditionOf } from '../schemas/meta/conditions.js';
import type { Condition, KubeObject } from '../schemas/meta/object.js';
import { isStoppedByUser } from '../schemas/stacks/service-actions.js';
import type { Assessment } from './assessment.js';
import { countOf } from './replica-counts.js';

export type JobReason =
  | 'Failed'
  | 'Completed'
  | 'Stopped'
  | 'Suspended'
  | 'Starting'
  /** It runs in some members, and has not started in others. */
  | 'PartlyStarted'
  | 'Running'
  | 'Scheduled';

type JobAssessment = Assessment<JobReason>;

const off = (reason: JobReason): JobAssessment => ({ serving: 'off', rollout: 'done', evidence: 'current', reason });

function conditionWith({ status }: KubeObject, type: string, value: string): Condition | undefined {
  const condition = conditionOf<Condition>(status?.conditions, type);
  return condition?.status === value ? condition : undefined;
}

export function assessJob(job: KubeObject): JobAssessment {
  const failure = conditionWith(job, 'Failed', 'True');
  if (failure) {
    const details = { message: failure.message, since: failure.lastTransitionTime ?? undefined };
    return { serving: 'none', rollout: 'failed', evidence: 'current', reason: 'Failed', ...details };
  }
  if (conditionWith(job, 'Complete', 'True')) return off('Completed');
  if (job['spec']?.suspend) return off(isStoppedByUser(job) ? 'Stopped' : 'Suspended');
  return assessActiveJob(job);
}

function assessActiveJob(job: KubeObject): JobAssessment {
  const active = countOf(job['status']?.active);
  const ready = countOf(job['status']?.ready);
  const starting = { rollout: 'progressing', evidence: 'current', reason: 'Starting' } as const;
  const unstarted = conditionWith(job, REPLICAS_AVAILABLE, 'False');
  if (unstarted) return { ...starting, serving: 'some', reason: 'PartlyStarted', message: unstarted.message };
  if (ready === 0) return { ...starting, serving: 'none' };
  if (ready < active) return { ...starting, serving: 'some' };
  return { serving: 'all', rollout: 'done', evidence: 'current', reason: 'Running' };
}

/** This assesses only the schedule. Each run is a Job, which has its own assessment. */
export function assessCronJob({ spec }: KubeObject): JobAssessment {
  if (spec?.suspend) return off('Suspended');
  return { serving: 'all', rollout: 'done', evidence: 'current', reason: 'Scheduled' };
}

/** Whether a CronJob's last run has ended without success. For a CronJob whose Jobs are elsewhere. */
export function hasLastRunFailed(status: Readonly<Record<string, unknown>> = {}): boolean {
  const { lastScheduleTime, lastSuccessfulTime = '', active } = status;
  const isIdle = !Array.isArray(active) || active.length === 0;
  return isIdle && typeof lastScheduleTime === 'string' && String(lastSuccessfulTime) < lastScheduleTime;
}
