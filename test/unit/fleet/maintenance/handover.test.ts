import test from 'ava';
import { leaveOrRevert, withLeaving } from '../../../../fleet/maintenance/handover.js';

const nobody = () => Promise.reject(new Error('nobody has taken over'));

test('a machine stays marked as leaving only if another one takes over', async (t) => {
  let isLeaving = false;
  const setLeaving = async (value: boolean) => void (isLeaving = value);
  await leaveOrRevert('m1', { setLeaving, waitForTakeover: async () => {} });
  t.true(isLeaving);
  await t.throwsAsync(leaveOrRevert('m1', { setLeaving, waitForTakeover: nobody }), {
    message: 'nobody has taken over. m1 remains in service',
  });
  t.false(isLeaving);
});

test('if the revert fails too, the error gives the original cause and the command to run', async (t) => {
  const setLeaving = (value: boolean) => (value ? Promise.resolve() : Promise.reject(new Error('no API')));
  await t.throwsAsync(leaveOrRevert('m1', { setLeaving, waitForTakeover: nobody }), {
    message: /^nobody has taken over\. .*machines uncordon m1/,
  });
});

test("a restart ends its own drain, even after an interruption, but never a user's", (t) => {
  const inService = { name: 'm1', since: '2027-01-01T00:00:00Z', keys: {} };
  const restarting = withLeaving(inService, true, 'restart');
  t.deepEqual(restarting, { ...inService, isLeaving: true, isRestarting: true });
  t.deepEqual(withLeaving(withLeaving(restarting, true, 'restart'), false, 'restart'), inService);
  t.deepEqual(withLeaving(restarting, false, 'drain'), inService);
  for (const before of [inService, restarting]) {
    const drained = withLeaving(before, true, 'drain');
    t.deepEqual(withLeaving(withLeaving(drained, true, 'restart'), false, 'restart'), {
      ...inService,
      isLeaving: true,
    });
  }
});
