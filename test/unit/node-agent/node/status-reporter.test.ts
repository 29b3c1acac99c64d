import test from 'ava';
import type { PodWorker } from '../../../../node-agent/pod/pod-worker.js';
import { StatusReporter } from '../../../../node-agent/node/status-reporter.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import type { PodReport, ReportOutcome } from '../../../../schemas/messages/node-link.js';
import type { PodStatus } from '../../../../schemas/meta/object.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';
import { recordSkippedItems } from '../../../harness/stage/skipped-items.js';
import { validateUpMessage } from '../../../../schemas/messages/node-link-check.js';

const aPod = (name: string, message = ''): PodWorker =>
  ({
    key: `default/${name}`,
    reportable: true,
    pod: { metadata: { namespace: 'default', name, uid: name } },
    status: () => ({ phase: 'Running', message }),
    markReported: () => undefined,
  }) as unknown as PodWorker;

/** Creates a reporter and records the batches it sends. Each stays pending until the test answers it. */
function reporterOf() {
  const batches: { readonly names: readonly string[]; answer(): Promise<void> }[] = [];
  const reporter = new StatusReporter({
    clock: new ManualClock(),
    turn: { afterThisTurn: (fn: () => void) => queueMicrotask(fn) } as never,
    logger: silentLogger,
    onLost: () => undefined,
    report: ({ reports }: { reports: PodReport[] }) =>
      new Promise((resolve) => {
        const answer = () => {
          resolve({ outcomes: reports.map((): ReportOutcome => ({ kind: 'ok' })) });
          return settle();
        };
        batches.push({ names: reports.map(({ name }) => name), answer });
      }),
  });
  reporter.resume();
  return { reporter, batches };
}

test('an unchanged status is not reported twice', async (t) => {
  const { reporter, batches } = reporterOf();
  const pod = aPod('web');
  reporter.changed(pod);
  await settle();
  await batches[0]!.answer();
  reporter.changed(pod);
  await settle();
  t.deepEqual(
    batches.map(({ names }) => names),
    [['web']],
  );
});

test('reportAll resends a report that was in flight, since the store may have lost it', async (t) => {
  const { reporter, batches } = reporterOf();
  const pod = aPod('web');
  reporter.changed(pod);
  await settle();
  let isTold: boolean | undefined;
  void reporter.reportAll([pod]).then((told) => (isTold = told));
  await batches[0]!.answer();
  t.is(isTold, undefined);
  t.deepEqual(
    batches.map(({ names }) => names),
    [['web'], ['web']],
  );
  await batches[1]!.answer();
  t.true(isTold);
});

const withReadiness = (status: string) => ({ phase: 'Running', conditions: [{ type: 'Ready', status }] });

for (const { shown, batchCount } of [
  { shown: ['False'], batchCount: 2 },
  { shown: ['False', 'True'], batchCount: 1 },
])
  test(`a pod that is shown as Ready=${shown.join(', then ')} before the reply is reported ${batchCount}×`, async (t) => {
    const { reporter, batches } = reporterOf();
    const pod = Object.assign(aPod('web'), { status: () => withReadiness('True') });
    reporter.changed(pod);
    await settle();
    for (const status of shown) reporter.stored(pod, withReadiness(status) as PodStatus);
    await batches[0]!.answer();
    await batches[1]?.answer();
    t.is(batches.length, batchCount);
  });

test('large statuses are sent in several requests, so that none exceeds the limit of the bus', async (t) => {
  const { reporter, batches } = reporterOf();
  for (const name of ['a', 'b', 'c']) reporter.changed(aPod(name, 'x'.repeat(600_000)));
  await settle();
  await batches[0]!.answer();
  t.deepEqual(
    batches.map(({ names }) => names),
    [['a', 'b'], ['c']],
  );
});

test.serial('a status that is refused or cannot be computed holds back no other', async (t) => {
  const skipped = recordSkippedItems(t);
  const stored: string[] = [];
  const reporter = new StatusReporter({
    clock: new ManualClock(),
    turn: { afterThisTurn: queueMicrotask } as never,
    logger: silentLogger,
    onLost: ({ message }) => t.fail(message),
    async report(message) {
      const { reports } = validateUpMessage('report', message);
      stored.push(...reports.map(({ name }) => name));
      return { outcomes: reports.map(() => ({ kind: 'ok' })) };
    },
  });
  const broken = Object.assign(aPod('broken'), { status: () => JSON.parse('{') });
  for (const pod of [aPod('a'), aPod('INVALID'), broken, aPod('b')]) reporter.changed(pod);
  reporter.resume();
  await settle();
  t.deepEqual(stored, ['a', 'b']);
  t.deepEqual([...skipped], ['pod-status: pods/default/broken', 'pod-status: pods/default/INVALID']);
});
