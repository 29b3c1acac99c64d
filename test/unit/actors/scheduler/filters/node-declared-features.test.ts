import test from 'ava';
import { aNode, aPod, Hall } from '../../../../harness/stage/hall.js';

test('a pod that needs an optional node feature waits for a node that declares it', async (t) => {
  const hall = new Hall();
  hall.put('nodes', aNode('n1'));
  await hall.auctioneer.start();
  const restartPolicyRules = [{ action: 'RestartAllContainers', exitCodes: { operator: 'In', values: [88] } }];
  hall.put(
    'pods',
    aPod('web', {}, { containers: [{ name: 'c', image: 'x', restartPolicy: 'Never', restartPolicyRules }] }),
  );
  await hall.settle();
  const [{ message }] = hall.pod('web').status.conditions;
  t.regex(message, /^0\/1 nodes are available: 1 node\(s\) didn't match Pod's required features\. /);
  const { status, ...node } = aNode('n1');
  hall.put('nodes', { ...node, status: { ...status, declaredFeatures: ['RestartAllContainersOnContainerExits'] } });
  await hall.clock.advance(5_000);
  await hall.settle();
  t.is(hall.pod('web').spec.nodeName, 'n1');
});
