// A scoring policy. Batch pods prefer the zones in which electricity is cheap.
import { ConfigMap, scoring } from 'troupe/sdk';

const ZONE = 'topology.kubernetes.io/zone';

export default scoring({
  name: 'cheap-power',
  weight: 2,
  pods: { matchLabels: { class: 'batch' } },
  reads: [{ kind: ConfigMap, namespace: 'default' }],
  validFor: { minutes: 15 },
  score(node, { get }) {
    const zone = node.metadata.labels?.[ZONE] ?? '';
    const cents = Number(get(ConfigMap, { namespace: 'default', name: 'power-prices' })?.data?.[zone]);
    return Number.isFinite(cents) ? Math.min(100, Math.max(0, 100 - cents)) : 0;
  },
  test: {
    nodes: [{ [ZONE]: 'north' }, { [ZONE]: 'south' }],
    objects: [ConfigMap.of('power-prices', { metadata: { namespace: 'default' }, data: { north: '10', south: '40' } })],
  },
});
