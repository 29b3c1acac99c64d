import test from 'ava';
import { recordDataNode } from '../../../../actors/node-links/record-data-node.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import { stackAnnotations } from '../../../../schemas/stacks/stack-labels.js';
import { dataNodeOf } from '../../../../schemas/stacks/undeclared-volumes.js';
import { actorOriginator } from '../../../../server/wiring/system-originator.js';
import { startLinkStage } from './link-stage.js';

test("a node's link ties a single replica to the node that has its data, until a pod no longer needs it", async (t) => {
  const { controlPlane } = await startLinkStage();
  const client = controlPlane.clients.clientFor('test');
  const [metadata, labels] = [{ namespace: 'default', name: 'db' }, { app: 'db' }];
  const template = { metadata: { labels }, spec: { containers: [{ name: 'db', image: 'db' }] } };
  const spec = { replicas: 1, selector: { matchLabels: labels }, template };
  const { stored } = await client.create('replicasets.apps', {
    apiVersion: 'apps/v1',
    kind: 'ReplicaSet',
    metadata,
    spec,
  });
  const ownerReferences = [{ kind: 'ReplicaSet', name: 'db', uid: stored.object.metadata.uid, controller: true }];
  const report = async (hasData: boolean, annotations = {}) => {
    const pod = { metadata: { ...metadata, annotations, ownerReferences }, spec: { nodeName: 'n1' } } as Pod;
    await recordDataNode(client.as(actorOriginator('node-link', 'n1')), pod, hasData);
    return dataNodeOf((await client.read('replicasets.apps', 'default/db'))!.object);
  };
  t.is(await report(true), 'n1');
  t.is(await report(false), 'n1');
  t.is(await report(false, { [stackAnnotations.dataNode]: 'n1' }), '');
});
