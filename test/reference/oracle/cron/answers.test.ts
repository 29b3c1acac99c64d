import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { parseSchedule } from '../../../../schemas/kinds/batch/cron-schedule.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import { root } from '../../../harness/source-rules.js';
import { lineOf, question, type Question } from './questions.js';

/**
 * Recorded by query-robfig.ts from github.com/robfig/cron v3.0.1 (MIT, © 2012 Rob Figueiredo), which Kubernetes uses
 * for CronJobs.
 */
const recorded = readFileSync(path.join(root, 'test/reference/oracle/cron/answers.txt'), 'utf8').trim().split('\n');
const RUNS = 4;

function answerTo({ zone, afterMs, schedule: text }: Question): string {
  const schedule = parseSchedule(text);
  if (typeof schedule === 'string') return schedule;
  const times: string[] = [];
  for (let dueMs = schedule.next(afterMs, zone); dueMs !== undefined && times.length < RUNS;) {
    times.push(formatTime(dueMs));
    dueMs = schedule.next(dueMs, zone);
  }
  return times.join(' ') || 'never';
}

test('schedules match robfig/cron in run times, also across DST changes, and in error messages', (t) => {
  t.true(recorded.length >= 600, 'the recorded answers are present');
  const ours = recorded.map((_, seed) => `${lineOf(question(seed))} → ${answerTo(question(seed))}`);
  t.deepEqual(
    ours.filter((line, seed) => line !== recorded[seed]),
    [],
  );
});
