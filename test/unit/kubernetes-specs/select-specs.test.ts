import test from 'ava';
import { selectSpecs } from '../../checks/api/kubernetes-specs/select-specs.js';

test('the two lists do not overlap, and neither has the specs that reach outside addresses', (t) => {
  const outside = ['DNS [Provider:gce]', '[sig-windows] Hybrid', 'Internet [Feature:Networking-IPv4]'];
  const further = ['Job', 'Quota [FeatureGate:Stable]'];
  const titles = [...outside, ...further, 'Pods [Serial] [Conformance]', 'Job [FeatureGate:New] [Beta]'];
  t.deepEqual(selectSpecs(titles, 'further-specs'), further);
  t.deepEqual(selectSpecs(titles, 'conformance'), ['Pods [Serial] [Conformance]']);
});
