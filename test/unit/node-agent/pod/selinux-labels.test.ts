import test from 'ava';
import { volumeRelabelOf } from '../../../../node-agent/pod/selinux-labels.js';
import type { PersistentVolume, Pod } from '../../../../schemas/meta/object.js';

const claim = { persistentVolumeClaim: { claimName: 'data' } };
const atLevel = (level: string) => ({ securityContext: { seLinuxOptions: { level } } });

function relabelOf(source: object, claimed: object = {}, spec: object = {}) {
  const volumes = [{ name: 'data', ...source }];
  const pod = { metadata: { name: 'web' }, spec: { containers: [{ name: 'main' }], volumes, ...spec } } as Pod;
  const config = { volume: async () => ({ spec: claimed }) as PersistentVolume };
  return volumeRelabelOf(config, pod, pod.spec.containers[0]!, 'data');
}

test('host paths, NFS and read-only CSI volumes are never relabeled, not even through a claim', async (t) => {
  for (const source of [{ hostPath: { path: '/home' } }, { nfs: {} }, { csi: { readOnly: true } }]) {
    t.is(await relabelOf(source), undefined);
    t.is(await relabelOf(claim, source), undefined);
  }
  t.is(await relabelOf({ persistentVolumeClaim: { claimName: 'data', readOnly: true } }, { csi: {} }), undefined);
});

test('a claim is private only if its pod names a level or owns it, and an image volume never is', async (t) => {
  t.is(await relabelOf(claim, { local: {} }), 'shared');
  t.is(await relabelOf(claim, { csi: {} }), 'shared');
  t.is(await relabelOf(claim, { local: {} }, atLevel('s0:c1')), 'private');
  t.is(await relabelOf({ ephemeral: {} }, { local: {} }), 'private');
  t.is(await relabelOf({ image: {} }, {}, atLevel('s0:c1')), 'shared');
});

test("a pod's volumes are shared if its containers have different levels", async (t) => {
  const initContainers = [{ name: 'init', ...atLevel('s0:c2') }];
  t.is(await relabelOf({ emptyDir: {} }, {}, { initContainers }), 'shared');
  t.is(await relabelOf({ emptyDir: {} }, {}, { initContainers, ...atLevel('s0:c2') }), 'private');
});
