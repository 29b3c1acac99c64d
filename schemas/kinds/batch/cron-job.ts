/** CronJobs (batch/v1). */
import type { ICronJob, ICronJobSpec, IJobSpec } from '../../api/batch-v1.js';
import type { FieldError } from '../../errors.js';
import { invalid, notSupported, required } from '../../meta/field-errors.js';
import { ageOf } from '../../meta/human-duration.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { DefaultedObject, Input, InputObject } from '../input.js';
import { ratcheted } from '../ratcheting.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import { checkEnum, checkNotNegative, type Errors } from '../pod/pod-field-rules.js';
import { METADATA, SPEC } from '../pod/pod-path.js';
import { STATUS_SUBRESOURCE_RULES } from '../status-subresource-rules.js';
import { printableSelector, templateCells, templateColumns, workloadNameWarnings } from '../pod/workload-template.js';
import { findScheduleError } from './cron-schedule.js';
import { checkJobSpec, defaultJobTemplate } from './job-spec.js';
import { jobSpecWarnings } from './job-warnings.js';
import { dropScheduledSince, keepScheduledSince } from './scheduled-since.js';
import { findTimeZoneError } from './time-zone.js';

const RULES = { namespaced: true, nameRule: dns1123Subdomain };
const SCHEDULE = SPEC.child('schedule');
const JOB_SPEC = SPEC.child('jobTemplate').child('spec');
/** A Job's name is the CronJob's name plus a timestamp, and must fit into a 63-character label value. */
const NAME_MAX = 52;

/** The defaults ensure that the job template exists. */
type CronJobInput = DefaultedObject<ICronJob> & { spec: { jobTemplate: { spec: Input<IJobSpec> } } };

function applyDefaults(object: InputObject<ICronJob>): void {
  const spec = (object.spec ??= {});
  spec.concurrencyPolicy ||= 'Allow';
  spec.suspend ??= false;
  spec.successfulJobsHistoryLimit ??= 3;
  spec.failedJobsHistoryLimit ??= 1;
  spec.jobTemplate ??= {};
  spec.jobTemplate.spec ??= {};
  defaultJobTemplate(spec.jobTemplate.spec);
}

function checkSchedule(errors: Errors, { schedule, timeZone }: Input<ICronJobSpec>): void {
  const reason = schedule && findScheduleError(schedule);
  if (!schedule) errors.push(required(SCHEDULE));
  if (reason) errors.push(ratcheted(invalid(SCHEDULE, schedule, reason)));
  if (schedule?.includes('TZ')) {
    errors.push(invalid(SCHEDULE, schedule, 'cannot use TZ or CRON_TZ in schedule, use timeZone field instead'));
  }
  const zoneProblem = timeZone === undefined ? undefined : findTimeZoneError(timeZone);
  if (zoneProblem) errors.push(ratcheted(invalid(SPEC.child('timeZone'), timeZone, zoneProblem)));
}

/** The template must not have a selector, because one is generated for each Job. */
function checkSelectors(errors: Errors, { selector, manualSelector }: Input<IJobSpec>): void {
  if (selector) {
    errors.push(invalid(JOB_SPEC.child('selector'), printableSelector(selector), '`selector` will be auto-generated'));
  }
  if (manualSelector) errors.push(notSupported(JOB_SPEC.child('manualSelector'), true, ['nil', 'false']));
}

function validate({ metadata, spec }: CronJobInput): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  checkSchedule(errors, spec);
  checkNotNegative(errors, SPEC, 'startingDeadlineSeconds', spec.startingDeadlineSeconds);
  checkEnum(errors, SPEC, 'concurrencyPolicy', spec.concurrencyPolicy, ['Allow', 'Forbid', 'Replace']);
  checkJobSpec(errors, JOB_SPEC, spec.jobTemplate.spec);
  checkSelectors(errors, spec.jobTemplate.spec);
  checkNotNegative(errors, SPEC, 'successfulJobsHistoryLimit', spec.successfulJobsHistoryLimit);
  checkNotNegative(errors, SPEC, 'failedJobsHistoryLimit', spec.failedJobsHistoryLimit);
  return errors;
}

function validateCreate({ metadata: { name = '' } }: { metadata: { name?: string } }): FieldError[] {
  if (name.length <= NAME_MAX) return [];
  return [invalid(METADATA.child('name'), name, `must be no more than ${NAME_MAX} characters`)];
}

export const cronJob = defineKind<CronJobInput>({
  group: 'batch',
  version: 'v1',
  kind: 'CronJob',
  plural: 'cronjobs',
  shortNames: ['cj'],
  categories: ['all'],
  subresources: [{ name: 'status', kind: 'CronJob', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.batch.v1.CronJob',
  hasGeneration: true,
  applyDefaults,
  prepareForCreate(object) {
    object.status = {};
    dropScheduledSince(object);
  },
  ...STATUS_SUBRESOURCE_RULES,
  prepareForUpdate(next, previous, context) {
    STATUS_SUBRESOURCE_RULES.prepareForUpdate(next, previous);
    if (context) keepScheduledSince(next, previous, context.nowMs);
  },
  validate,
  validateCreate,
  warningsOf: (object, previous) => [
    ...workloadNameWarnings(object, previous),
    ...jobSpecWarnings(JOB_SPEC, object.spec.jobTemplate.spec, object, previous),
  ],
  columns: [
    NAME_COLUMN,
    column('Schedule', 'The schedule in cron format.'),
    column('Timezone', 'The time zone of the schedule.'),
    column('Suspend', 'Whether scheduling of new jobs is suspended.', 'boolean'),
    column('Active', 'Number of running jobs.', 'integer'),
    column('Last Schedule', 'When a job was last scheduled.'),
    AGE_COLUMN,
    ...templateColumns,
  ],
  cells: ({ metadata, spec, status = {} }, nowMs) => [
    metadata.name,
    spec.schedule ?? '',
    spec.timeZone ?? '<none>',
    spec.suspend === undefined ? '<unset>' : spec.suspend ? 'True' : 'False',
    status.active?.length ?? 0,
    status.lastScheduleTime ? ageOf(status.lastScheduleTime, nowMs) : '<none>',
    ageCell({ metadata }, nowMs),
    ...templateCells(spec.jobTemplate?.spec ?? {}),
  ],
});
