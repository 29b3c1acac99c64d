import test from 'ava';
import { PodGarbageCollector } from '../../../../../actors/controllers/cleanup/pod-garbage-collector.js';
import { SilentNodes } from '../../../../../actors/controllers/nodes/silent-nodes.js';
import { TaintEvictionController } from '../../../../../actors/controllers/nodes/taint-eviction-controller.js';
import { AttachDetachController } from '../../../../../actors/controllers/storage/attach-detach-controller.js';
import { RELEASE_TAINT } from '../../../../../schemas/kinds/core/node-failure.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const ATTACHMENTS = 'volumeattachments.storage.k8s.io';
const VOLUME = 'kubernetes.io/csi/disks.example.com^disk-1';

const aPod = (name: string, nodeName: string, phase = 'Running') => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'shop' },
  spec: { nodeName, containers: [], volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] },
  status: { phase },
});

const aNode = (name: string, volumesInUse: readonly string[] = [], ready = 'True', taints: object[] = []) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name },
  spec: { taints },
  status: { volumesInUse, conditions: [{ type: 'Ready', status: ready, lastTransitionTime: '2026-05-31T23:59:00Z' }] },
});

async function start(accessMode: string, driver: object = {}) {
  const stage = new Stage();
  const controller = new AttachDetachController();
  const [apiVersion, claim] = ['v1', { namespace: 'shop', name: 'data' }];
  const csi = { driver: 'disks.example.com', volumeHandle: 'disk-1' };
  stage.store.put('persistentvolumeclaims', {
    apiVersion,
    kind: 'PersistentVolumeClaim',
    metadata: claim,
    spec: { volumeName: 'pv-1' },
  });
  stage.store.put('persistentvolumes', {
    apiVersion,
    kind: 'PersistentVolume',
    metadata: { name: 'pv-1' },
    spec: { accessModes: [accessMode], claimRef: claim, csi },
  });
  stage.store.put('csidrivers.storage.k8s.io', { metadata: { name: 'disks.example.com' }, spec: driver });
  for (const name of ['n1', 'n2']) stage.store.put('nodes', aNode(name));
  await stage.start(controller);
  const attached = async () => {
    stage.queue.add('pv-1'); // Simulates a delayed requeue.
    await stage.run(controller);
    if (stage.errors.length > 0) throw stage.errors[0];
    return [...stage.store.of(ATTACHMENTS).values()].map(({ spec }: any) => spec.nodeName);
  };
  return { stage, attached };
}

test('a VolumeAttachment has the name that CSI sidecars expect, and moves once the old node unmounts', async (t) => {
  const { stage, attached } = await start('ReadWriteOnce');
  t.deepEqual(await attached(), []);
  stage.store.put('pods', aPod('db-0', 'n1'));
  t.deepEqual(await attached(), ['n1']);
  // printf disk-1disks.example.comn1 | sha256sum
  t.deepEqual(
    [...stage.store.of(ATTACHMENTS).keys()],
    ['csi-12b51b7d660a7f2de6c26940e1ae12cd406263244c9d2e0082b028f8d1d20ae8'],
  );
  stage.store.put('nodes', aNode('n1', [VOLUME]));
  stage.store.remove('pods', 'shop/db-0');
  stage.store.put('pods', aPod('db-0', 'n2'));
  t.deepEqual(await attached(), ['n1']);
  stage.store.put('nodes', aNode('n1'));
  await attached();
  t.deepEqual(await attached(), ['n2']);
});

test('pod events report a failed attach, a successful attach and a volume in use by another pod', async (t) => {
  const { stage, attached } = await start('ReadWriteOnce');
  stage.store.put('pods', aPod('db-0', 'n1'));
  await attached();
  const [made] = stage.store.of(ATTACHMENTS).values();
  const says = (status: object) => stage.store.put(ATTACHMENTS, { ...made, status });
  says({ attached: false, attachError: { message: 'no such disk' } });
  says({ attached: true });
  stage.store.put('pods', aPod('db-1', 'n2'));
  await attached();
  await attached();
  t.deepEqual(stage.messages, [
    'FailedAttachVolume: AttachVolume.Attach failed for volume "pv-1" : no such disk',
    'SuccessfulAttachVolume: AttachVolume.Attach succeeded for volume "pv-1"',
    'FailedAttachVolume: Waiting for detach for volume "pv-1" Volume is already used by pod(s) db-0',
  ]);
  t.deepEqual(
    stage.events.map(({ involved }) => involved.name),
    ['db-0', 'db-0', 'db-1'],
  );
});

test('a volume is detached from a lost node after six minutes, and at once from an out-of-service node', async (t) => {
  const { stage, attached } = await start('ReadWriteOnce');
  stage.store.put('pods', aPod('db-0', 'n1'));
  await attached();
  stage.store.put('nodes', aNode('n1', [VOLUME], 'Unknown'));
  stage.store.remove('pods', 'shop/db-0');
  t.deepEqual(await attached(), ['n1']);
  await stage.clock.advance(5 * 60_000 + 1_000);
  t.deepEqual(await attached(), []);
  stage.store.put('pods', aPod('db-0', 'n1'));
  stage.store.put('nodes', aNode('n1', [VOLUME], 'True'));
  t.deepEqual(await attached(), ['n1']);
  stage.store.remove('pods', 'shop/db-0');
  t.deepEqual(await attached(), ['n1']);
  stage.store.put('nodes', aNode('n1', [VOLUME], 'True', [{ key: 'node.kubernetes.io/out-of-service' }]));
  t.deepEqual(await attached(), []);
});

test('releasing a dead node deletes its pod and moves the attachment, even while most nodes are silent', async (t) => {
  const { stage, attached } = await start('ReadWriteOnce');
  stage.store.put('pods', aPod('db-0', 'n1'));
  await attached();
  const silence = new SilentNodes();
  silence.set(new Set(['n1']), new Set());
  stage.store.put('nodes', aNode('n1', [VOLUME], 'Unknown', [RELEASE_TAINT]));
  t.deepEqual(await attached(), ['n1']);
  for (const controller of [new TaintEvictionController(silence), new PodGarbageCollector()]) {
    stage.queue.clear();
    await stage.start(controller);
    await stage.run(controller);
  }
  t.deepEqual(stage.list('pods'), []);
  stage.store.put('pods', aPod('db-0', 'n2'));
  await attached();
  t.deepEqual(await attached(), ['n2']);
});

test('a ReadWriteMany volume is attached to every node that uses it, unless attachRequired is false', async (t) => {
  const shared = await start('ReadWriteMany');
  shared.stage.store.put('pods', aPod('web-0', 'n1'));
  shared.stage.store.put('pods', aPod('web-1', 'n2'));
  shared.stage.store.put('pods', aPod('web-2', 'n3', 'Succeeded'));
  t.deepEqual(await shared.attached(), ['n1', 'n2']);
  const plain = await start('ReadWriteMany', { attachRequired: false });
  plain.stage.store.put('pods', aPod('web-0', 'n1'));
  t.deepEqual(await plain.attached(), []);
});
