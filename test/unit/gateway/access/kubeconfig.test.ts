import test from 'ava';
import { kubeconfig, kubeconfigMatches } from '../../../../gateway/access/kubeconfig.js';

const facts = {
  server: 'https://127.0.0.1:6443',
  name: 'troupe',
  caPem: 'new',
  user: { certificatePem: 'own', keyPem: 'key' },
};

test('a kubeconfig leads where it was written for, also with what people have added', (t) => {
  t.true(kubeconfigMatches(kubeconfig(facts), facts));
  t.true(kubeconfigMatches(kubeconfig(facts).replace('    user:', '    namespace: shop\n    user:'), facts));
});

// Base64 encodes groups of three bytes, so the length determines whether one encoding contains the other.
for (const caPem of ['new', 'new1', 'new12'])
  test(`one that trusts a further authority is outdated, beside one of ${caPem.length} bytes`, (t) => {
    for (const both of [`${caPem}old`, `old${caPem}`])
      t.false(kubeconfigMatches(kubeconfig({ ...facts, caPem: both }), { ...facts, caPem }));
  });
