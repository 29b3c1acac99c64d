import test from 'ava';
import { movedPins } from '../../../../../features/backups/client/cluster/move-pins.js';

const move = (spec: object) => movedPins(spec, (name) => name === 'old', 'new');
const requiring = (operator: string, ...values: string[]) => ({
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator, values }] }],
      },
    },
  },
});

test('each kind of pin to a lost node moves', (t) => {
  t.like(move({ nodeName: 'old' }), { nodeName: 'new' });
  t.like(move({ nodeSelector: { 'kubernetes.io/hostname': 'old', disk: 'ssd' } }), {
    nodeSelector: { 'kubernetes.io/hostname': 'new', disk: 'ssd' },
  });
  t.deepEqual(move(requiring('In', 'old'))?.affinity, requiring('In', 'new').affinity);
});

test('a pin that another node satisfies, and an exclusion, stay', (t) => {
  for (const spec of [{ nodeName: 'other' }, requiring('In', 'old', 'other'), requiring('NotIn', 'old')])
    t.is(move(spec), undefined);
});
