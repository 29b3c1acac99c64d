/** An operator for a built-in kind, which also sees the cluster's own objects. */
import { Namespace, NetworkPolicy, operator } from 'troupe/sdk';

export default operator(Namespace, {
  name: 'namespace-defaults',
  owns: [NetworkPolicy],
  reconcile({ metadata: { name: namespace, labels } }) {
    const policy = NetworkPolicy.of('deny', { metadata: { namespace }, spec: { podSelector: {} } });
    return { children: labels?.['isolated'] === 'true' ? [policy] : [] };
  },
  test: { samples: [{ metadata: { labels: { isolated: 'true' } } }, { metadata: { labels: { isolated: 'false' } } }] },
});
