import test from 'ava';
import { leaveOrRevert } from '../../../../fleet/maintenance/handover.js';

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
