import test from 'ava';
import { sized } from '../../../harness/test-size.js';
import { mechanisms } from './mechanisms.js';
import { BATCH, fingerprint, recordedFingerprints } from './recorded.js';

for (const mechanism of mechanisms) {
  const { name, cases } = mechanism;
  const batches = Math.ceil(cases / BATCH / sized({ short: 5, long: 1 }));
  test(`${batches * BATCH} generated ${name.replaceAll('-', ' ')} give the same results as in Kubernetes 1.37`, async (t) => {
    const recorded = recordedFingerprints(name);
    t.is(recorded.length * BATCH, cases);
    const different: number[] = [];
    for (const [batch, answer] of recorded.slice(0, batches).entries()) {
      const numbers = Array.from({ length: BATCH }, (_, i) => batch * BATCH + i);
      const ours = await Promise.all(numbers.map(async (number) => mechanism.answer(mechanism.ask(number))));
      if (fingerprint(ours) !== answer) different.push(batch);
    }
    t.deepEqual(
      different.slice(0, 5).map((batch) => `query-kubernetes.js compare ${name} ${batch * BATCH} ${BATCH}`),
      [],
      "run these commands to see Kubernetes' answers",
    );
  });
}
