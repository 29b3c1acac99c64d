import test from 'ava';
import { kubeconfig, kubeconfigMatches } from '../../../../gateway/access/kubeconfig.js';

const facts = {
  server: 'https://127.0.0.1:6443',
  name: 'troupe',
  caPem: 'new',
  user: { certificatePem: 'own', keyPem: 'key' },
};

test('a kubeconfig matches the values it was generated from, even with user additions', (t) => {
  t.true(kubeconfigMatches(kubeconfig(facts), facts));
  t.true(kubeconfigMatches(kubeconfig(facts).replace('    user:', '    namespace: shop\n    user:'), facts));
});

// Base64 encodes groups of three bytes, so the length determines whether one encoding contains the other.
for (const caPem of ['new', 'new1', 'new12'])
  test(`a kubeconfig that trusts an additional CA is outdated (CA of ${caPem.length} bytes)`, (t) => {
    for (const both of [`${caPem}old`, `old${caPem}`])
      t.false(kubeconfigMatches(kubeconfig({ ...facts, caPem: both }), { ...facts, caPem }));
  });
