import test from 'ava';
import { groupByPods, NodeChooser } from '../../../../../features/backups/client/cluster/node-chooser.js';
import { aNode, aPod } from './backed-up-objects.js';

test('claims that share pods through others form one group', (t) => {
  const pods = [aPod('x', ['a', 'b']), aPod('y', ['c', 'b']), aPod('z', ['other'])];
  const groups = groupByPods(['shop/a', 'shop/b', 'shop/c', 'shop/d'], pods);
  t.deepEqual(
    groups.map((group) => [group.claims.toSorted().join(), group.pods.length]),
    [
      ['shop/a,shop/b,shop/c', 2],
      ['shop/d', 0],
    ],
  );
});

test('volumes go only to a node of the same site on which their pods can run', (t) => {
  const large = { containers: [{ resources: { requests: { cpu: '1500m' } }, ports: [{ hostPort: 80 }] }] };
  const terms = [{ labelSelector: { matchLabels: { app: 'db' } } }];
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
  const chooser = new NodeChooser(
    [
      aNode('cordoned', { unschedulable: true }),
      aNode('tainted', { taints: [{ key: 'gpu', effect: 'NoSchedule' }] }),
      aNode('down', {}, {}, 'Unknown'),
      aNode('remote', {}, { 'troupe.dev/site': 'kiosk' }),
      aNode('simulated', {}, { 'node.troupe.dev/simulated': 'true' }),
      ...['old', 'full', 'replica', 'port', 'free'].map((name) => aNode(name)),
    ],
    [
      aPod('a', [], { nodeName: 'full', containers: [{ resources: { requests: { cpu: '1' } } }] }),
      aPod('b', [], { nodeName: 'replica' }, { labels: { app: 'db' } }),
      aPod('c', [], { nodeName: 'port', containers: [{ ports: [{ hostPort: 80 }] }] }),
    ],
  );
  const group = { claims: ['shop/db'], pods: [aPod('db', ['db'], { ...large, affinity, nodeName: 'old' })] };
  t.is(chooser.choose(group, 'old', ['old']), 'free');
  t.is(chooser.choose(group, 'old', ['old']), undefined);
  t.is(chooser.choose(group, 'old'), 'old');
});
