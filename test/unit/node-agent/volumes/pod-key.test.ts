import test from 'ava';
import { generatePodKey } from '../../../../node-agent/volumes/certificates/pod-key.js';

test('RSA keys are generated in turn, which leaves threads for other work', async (t) => {
  const finished: number[] = [];
  await Promise.all([0, 1, 2, 3].map((i) => generatePodKey('RSA3072').then(() => finished.push(i))));
  t.deepEqual(finished, [0, 1, 2, 3]);
});
