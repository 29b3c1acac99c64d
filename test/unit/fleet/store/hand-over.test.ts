import test from 'ava';
import { leaveOrStay } from '../../../../fleet/store/hand-over.js';

const nobody = () => Promise.reject(new Error('nobody has taken over'));

test('a machine is leaving once others have taken over, and not where nobody has', async (t) => {
  let isLeaving = false;
  const setLeaving = async (value: boolean) => void (isLeaving = value);
  await leaveOrStay('m1', { setLeaving, takenOver: async () => {} });
  t.true(isLeaving);
  await t.throwsAsync(leaveOrStay('m1', { setLeaving, takenOver: nobody }), {
    message: 'nobody has taken over. m1 goes on as before',
  });
  t.false(isLeaving);
});

test('where it can not be told to stay, the first trouble is said, and what to type', async (t) => {
  const setLeaving = (value: boolean) => (value ? Promise.resolve() : Promise.reject(new Error('no API')));
  await t.throwsAsync(leaveOrStay('m1', { setLeaving, takenOver: nobody }), {
    message: /^nobody has taken over\. .*machines uncordon m1/,
  });
});
