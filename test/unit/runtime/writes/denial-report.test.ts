import test from 'ava';
import { summarizeDenial } from '../../../../admission/plugin-dry-run.js';
import { DenialReport } from '../../../../runtime/writes/denial-report.js';
import { accessReport as limits } from '../../../../schemas/limits.js';
import type { AccessReport } from '../../../../schemas/messages/access-report.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const refused = (who: string) => ({ who, what: 'list pods', why: 'no role allows it' });

test('the number of denial rows is bounded, and the excess is counted', (t) => {
  const book = new DenialReport(new ManualClock(), async () => {});
  for (let i = 0; i < limits.rowsMax + 5; i++) book.record(refused(`user-${i}`));
  book.record(refused('user-0'));
  t.is(book.report.refusals.length, limits.rowsMax);
  t.is(book.report.dropped, 5);
  t.is(book.report.refusals[0]!.count, 2);
});

test('a new row is published promptly, and a changed count only at the recount interval', async (t) => {
  const clock = new ManualClock();
  const published: AccessReport[] = [];
  const book = new DenialReport(clock, async (report) => void published.push(report));
  const counts = () => published.map(({ refusals }) => refusals.map(({ count }) => count));
  book.record(refused('jane'));
  book.record(refused('jane'));
  await clock.advance(limits.newRowMs);
  t.deepEqual(counts(), [[2]]);
  book.record(refused('jane'));
  await clock.advance(limits.newRowMs);
  t.deepEqual(counts(), [[2]]);
  await clock.advance(limits.recountMs);
  t.deepEqual(counts(), [[2], [3]]);
});

const GISTS: readonly (readonly [string, string])[] = [
  ['pods "a" is forbidden: exceeded quota: small, requested: pods=1, used: pods=5', 'exceeded quota: small'],
  [
    'pods "a" is forbidden: violates PodSecurity "baseline:latest": host namespaces',
    'violates PodSecurity "baseline:latest"',
  ],
  ['admission webhook "no.example.com" denied the request: because of a', 'admission webhook "no.example.com"'],
  ['pods "a" is forbidden: minimum cpu usage per Pod is 1', 'minimum cpu usage per Pod is 1'],
];

test('a denial is summarized without its object-specific details', (t) => {
  for (const [message, gist] of GISTS) t.is(summarizeDenial(message), gist);
});
