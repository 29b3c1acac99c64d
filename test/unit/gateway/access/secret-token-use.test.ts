import test from 'ava';
import { SecretTokenUse } from '../../../../gateway/access/secret-token-use.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const type = 'kubernetes.io/service-account-token';
const aSecret = (labels: object = {}, fields = { type }): any => ({ key: 'shop/robot', uid: 'u', labels, fields });
const DAY_MS = 86_400_000;

function start() {
  const clock = new ManualClock(Date.parse('2026-03-01T12:00:00Z'));
  const days: string[] = [];
  const patch = async (_: string, __: string, { patch: { metadata } }: any) => {
    days.push(metadata.labels['kubernetes.io/legacy-token-last-used']);
    throw new Error('not now');
  };
  return { clock, days, use: new SecretTokenUse({ patch }, clock) };
}

test('token use is recorded once a day, and a failure to record it does not reject the token', async (t) => {
  const { clock, days, use } = start();
  t.true(use.allows(aSecret()));
  t.true(use.allows(aSecret()));
  await clock.advance(DAY_MS);
  t.true(use.allows(aSecret()));
  t.true(use.allows(aSecret({ 'kubernetes.io/legacy-token-last-used': '2026-03-02' })));
  t.deepEqual(days, ['2026-03-01', '2026-03-02']);
});

test('an invalidated token is rejected, but its use is still recorded', (t) => {
  const { days, use } = start();
  const labels = { 'kubernetes.io/legacy-token-invalid-since': '2026-01-01' };
  t.false(use.allows(aSecret(labels)));
  t.is(days.length, 1);
  t.true(use.allows(aSecret(labels, { type: 'Opaque' })));
  t.is(days.length, 1);
});
