import test from 'ava';
import { decideCronJob } from '../../../../../../actors/controllers/workloads/cron-job/cron-decision.js';
import { aCronJob, aJob, at, jobName, reference } from './cron-cases.js';

interface Given {
  readonly now: string;
  readonly spec?: object;
  readonly last?: string;
  readonly active?: readonly string[];
  readonly jobs?: readonly string[];
  readonly missing?: readonly string[];
  readonly metadata?: object;
  readonly firstStart?: string;
}

/**
 * Summarizes the decision, for example `make 03:00; remove 02:00; tell Reason; active 02:00; last 03:00; again 04:00`.
 */
function decided({ now, spec, last, active = [], jobs = [], missing = [], metadata, firstStart }: Given): string {
  const status = {
    ...(active.length > 0 && { active: active.map(reference) }),
    ...(last !== undefined && { lastScheduleTime: at(last) }),
  };
  const plan = decideCronJob({
    cronJob: aCronJob(spec, status, metadata),
    jobs: jobs.map(aJob),
    missing: new Set(missing.map((time) => `uid-${jobName(time)}`)),
    firstStartMs: firstStart === undefined ? 0 : Date.parse(at(firstStart)),
    nowMs: Date.parse(at(now)),
  });
  const { active: left = [], lastScheduleTime } = plan.status;
  const parts: [string, readonly (string | undefined)[]][] = [
    ['make', [plan.create?.metadata.name]],
    ['remove', plan.remove.map((job) => job.metadata.name)],
    ['tell', plan.events.map(({ reason }) => reason)],
    ['active', left.map(({ name }) => name)],
    ['last', lastScheduleTime === at(last ?? '') ? [] : [lastScheduleTime && timeOf(Date.parse(lastScheduleTime))]],
    ['again', [plan.requeueAtMs === undefined ? undefined : timeOf(plan.requeueAtMs)]],
  ];
  return parts
    .flatMap(([does, names]) => {
      const known = names.filter((name) => name !== undefined).map(shown);
      return known.length > 0 ? [`${does} ${known.join(' ')}`] : [];
    })
    .join('; ');
}

const timeOf = (ms: number) => new Date(ms).toISOString().slice(11, 19).replace(/:00$/, '');
/** Returns the scheduled time that is encoded in a Job name. */
const shown = (name: string) => {
  const minutes = /^tidy-(\d+)$/.exec(name)?.[1];
  return minutes === undefined ? name : timeOf(Number(minutes) * 60_000);
};

const table: readonly [string, Given, string][] = [
  ['no Job is created before the first scheduled time', { now: '00:30' }, 'again 01:00'],
  ['a Job is created at the scheduled time', { now: '01:00' }, 'make 01:00; again 02:00'],
  [
    'a created Job is recorded in the status before anything else happens',
    { now: '01:00:01', jobs: ['01:00 running'] },
    'active 01:00; last 01:00',
  ],
  [
    'a Job that has already finished is recorded, even with a history limit of 0',
    { now: '01:10', jobs: ['01:00 Complete'], spec: { successfulJobsHistoryLimit: 0 } },
    'tell SawCompletedJob; last 01:00',
  ],
  [
    'a scheduled time gets only one Job',
    { now: '01:10', last: '01:00', active: ['01:00'], jobs: ['01:00 running'] },
    'active 01:00; again 02:00',
  ],
  ['only the most recent missed run is started', { now: '05:30', last: '01:00' }, 'make 05:00; again 06:00'],
  [
    'more than 100 missed runs emit a warning',
    { now: '05:30', spec: { schedule: '* * * * *' } },
    'make 05:30; tell TooManyMissedTimes; again 05:31',
  ],
  [
    'a run is skipped after startingDeadlineSeconds',
    { now: '05:30', last: '01:00', spec: { startingDeadlineSeconds: 600 } },
    'tell MissSchedule; again 06:00',
  ],
  [
    'a run is started within startingDeadlineSeconds',
    { now: '05:10', last: '01:00', spec: { startingDeadlineSeconds: 600 } },
    'make 05:00; again 05:10',
  ],
  [
    'Allow starts a Job while another is running',
    { now: '02:00', last: '01:00', active: ['01:00'], jobs: ['01:00 running'] },
    'make 02:00; active 01:00; again 03:00',
  ],
  [
    'Forbid waits for the running Job',
    { now: '02:00', last: '01:00', active: ['01:00'], jobs: ['01:00 running'], spec: { concurrencyPolicy: 'Forbid' } },
    'tell JobAlreadyActive; active 01:00; again 03:00',
  ],
  [
    'Forbid starts the Job once the previous one has finished',
    { now: '02:20', last: '01:00', active: ['01:00'], jobs: ['01:00 Complete'], spec: { concurrencyPolicy: 'Forbid' } },
    'make 02:00; tell SawCompletedJob; again 03:00',
  ],
  [
    'Replace deletes the running Job',
    { now: '02:00', last: '01:00', active: ['01:00'], jobs: ['01:00 running'], spec: { concurrencyPolicy: 'Replace' } },
    'make 02:00; remove 01:00; again 03:00',
  ],
  [
    'a deleted Job is removed from status.active',
    { now: '01:10', last: '01:00', active: ['01:00'], missing: ['01:00'] },
    'tell MissingJob; again 02:00',
  ],
  [
    'a manually created Job does not count as active',
    { now: '02:00', last: '01:00', jobs: ['by-hand running'], spec: { concurrencyPolicy: 'Forbid' } },
    'make 02:00; tell UnexpectedJob; again 03:00',
  ],
  [
    'the oldest finished Jobs are deleted, with a separate limit for failed ones',
    {
      now: '07:30',
      last: '07:00',
      jobs: ['07:00 Complete', '01:00 Complete', '02:00 Failed', '03:00 Failed', '04:00 Complete', '05:00 Complete'],
    },
    'remove 01:00 02:00; again 08:00',
  ],
  ['a suspended CronJob creates no Job', { now: '02:00', spec: { suspend: true } }, ''],
  [
    'a terminating CronJob only updates its status',
    {
      now: '02:00',
      last: '01:00',
      active: ['01:00'],
      jobs: ['01:00 Complete'],
      metadata: { deletionTimestamp: at('01:59') },
    },
    'tell SawCompletedJob',
  ],
  [
    'a changed schedule does not run times from before the change',
    { now: '01:30', metadata: { annotations: { 'batch.troupe.dev/scheduled-since': at('01:20') } } },
    'again 02:00',
  ],
  [
    'a CronJob that was stored but never reconciled does not catch up on missed runs',
    { now: '05:30', firstStart: '05:20' },
    'again 06:00',
  ],
  [
    'an @every interval counts from the last run',
    { now: '02:00', last: '01:10', spec: { schedule: '@every 45m' } },
    'make 01:55; again 02:40',
  ],
  [
    'at most one Job is created per minute, however short the interval',
    { now: '01:00:20', last: '01:00:05', jobs: ['01:00 Complete'], spec: { schedule: '@every 10s' } },
    'again 01:00:25',
  ],
  [
    'a date that never occurs emits InvalidSchedule',
    { now: '02:00', spec: { schedule: '0 0 30 2 *' } },
    'tell InvalidSchedule',
  ],
  [
    'an unknown time zone emits UnknownTimeZone',
    { now: '02:00', spec: { timeZone: 'Old/Town' } },
    'tell UnknownTimeZone',
  ],
];

for (const [title, given, expected] of table) test(title, (t) => t.is(decided(given), expected));

test('an event explains a run that is skipped or repeated because of daylight saving time', (t) => {
  const told = (last: string, now: string, schedule = '30 2 * * *') => {
    const cronJob = aCronJob({ schedule, timeZone: 'Europe/Berlin' }, { lastScheduleTime: last });
    const { events, create } = decideCronJob({
      cronJob,
      jobs: [],
      missing: new Set(),
      firstStartMs: 0,
      nowMs: Date.parse(now),
    });
    return [create?.metadata.annotations, ...events.map(({ message }) => message)];
  };
  const scheduled = (time: string) => ({ 'batch.kubernetes.io/cronjob-scheduled-timestamp': time });
  t.deepEqual(told('2026-03-28T01:30:00Z', '2026-03-30T00:30:00Z'), [
    scheduled('2026-03-30T02:30:00+02:00'),
    'An earlier scheduled time was skipped because the clocks went forward in Europe/Berlin',
  ]);
  t.deepEqual(told('2026-10-25T00:30:00Z', '2026-10-25T01:30:00Z'), [
    scheduled('2026-10-25T02:30:00+01:00'),
    'The same scheduled time occurs twice because the clocks went back in Europe/Berlin',
  ]);
  t.is(told('2026-10-25T00:30:00Z', '2026-10-25T01:30:00Z', '30 * * * *').length, 1);
});

test('times recorded while the clock was ahead do not stop a CronJob', (t) => {
  t.is(decided({ now: '03:00', last: '02:00', firstStart: '20:00' }), 'make 03:00; again 04:00');
  const metadata = { creationTimestamp: at('20:00') };
  t.is(decided({ now: '02:30', metadata }), 'again 03:00');
  t.is(decided({ now: '03:00', metadata }), 'make 03:00; again 04:00');
  const jobs = ['02:00 Complete', '20:00 Complete'];
  t.regex(decided({ now: '02:30', last: '20:00', jobs }), /last 02:00/);
  const spec = { successfulJobsHistoryLimit: 1 };
  t.is(decided({ now: '03:00', last: '02:00', jobs, spec }), 'make 03:00; remove 20:00; again 04:00');
  t.is(decided({ now: '02:30', last: '03:00' }), 'again 04:00', 'a small correction repeats no run');
});
