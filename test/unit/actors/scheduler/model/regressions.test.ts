/** Bugs that the model tests found, one test each, so that they stay covered if the generator changes. */
import test from 'ava';
import { aNode, aPod, Hall } from '../../../../harness/stage/hall.js';

const ZONE = 'topology.kubernetes.io/zone';
const zoned = (name: string, zone: string) => aNode(name, { labels: { [ZONE]: zone } });
const open = async (...nodes: any[]) => {
  const hall = new Hall();
  hall.put('nodes', ...nodes);
  await hall.auctioneer.start();
  await hall.settle();
  return hall;
};

test('a label key that is a property of Object.prototype matches only nodes that have the label', async (t) => {
  const hall = await open(aNode('n1'));
  const wants = (operator: string) => ({
    affinity: {
      nodeAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: {
          nodeSelectorTerms: [{ matchExpressions: [{ key: 'constructor', operator }] }],
        },
      },
    },
  });
  hall.put('pods', aPod('has', {}, wants('Exists')), aPod('lacks', {}, wants('DoesNotExist')));
  await hall.settle();
  t.deepEqual([hall.pod('has').spec.nodeName, hall.pod('lacks').spec.nodeName], [undefined, 'n1']);
});

test('a pod blocked by topology spread is requeued when a counted pod starts terminating', async (t) => {
  const hall = await open(zoned('n1', 'z1'), aNode('n2', { labels: { [ZONE]: 'z2' }, allocatable: { cpu: '0' } }));
  const spread = {
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: ZONE,
        whenUnsatisfiable: 'DoNotSchedule',
        labelSelector: { matchLabels: { app: 'a' } },
      },
    ],
  };
  const labelled = (name: string) => {
    const pod = aPod(name, { cpu: '100m' }, spread);
    return { ...pod, metadata: { ...pod.metadata, labels: { app: 'a' } } };
  };
  hall.put('pods', labelled('first'));
  await hall.settle();
  hall.put('pods', labelled('second'));
  await hall.settle();
  t.is(hall.pod('second').spec.nodeName, undefined);
  const first = hall.pod('first');
  hall.put('pods', { ...first, metadata: { ...first.metadata, deletionTimestamp: '2026-06-01T00:00:00Z' } });
  await hall.clock.advance(10_000);
  await hall.settle();
  t.is(hall.pod('second').spec.nodeName, 'n1');
});
