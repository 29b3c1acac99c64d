import test from 'ava';
import type { ContainerSpec, Mount } from '../../../../../node-agent/containers/container-runtime.js';
import { containerOptions } from '../../../../../node-agent/containers/docker/container-options.js';
import { aContainer } from '../../../../contract/container-runtime.js';

const base = aContainer({ namespace: 'default', name: 'web-0', uid: 'u-1' }, 'image');
const joined = {
  id: 's',
  hostNetwork: false,
  hostPID: false,
  hostIPC: false,
  sharedPid: false,
  seLinuxLevel: 's0:c1,c2',
};
const volume: Mount = { hostPath: '/pods/u-1/data', containerPath: '/data', readOnly: false, relabel: 'private' };

function sent(security: Partial<ContainerSpec['security']>, sandbox: object = {}, mount: Partial<Mount> = {}) {
  const spec = { ...base, mounts: [{ ...volume, ...mount }], security: { ...base.security, ...security } };
  const owner = { nodeName: 'n', clusterId: 'c' };
  const { SecurityOpt, Binds, Mounts } = containerOptions(spec, owner, { ...joined, ...sandbox }, { oomScoreAdjMin: 0 })
    .HostConfig!;
  return { labels: (SecurityOpt as string[]).filter((one) => one.startsWith('label=')), Binds, plain: Mounts!.length };
}

test("a container's own level replaces the sandbox's, and a relabeled mount keeps its propagation", (t) => {
  t.deepEqual(sent({ seLinux: { role: 'system_r', level: 's0:c3.c5' } }, {}, { propagation: 'HostToContainer' }), {
    labels: ['label=role:system_r', 'label=level:s0:c3.c5'],
    Binds: ['/pods/u-1/data:/data:rw,Z,rslave'],
    plain: 0,
  });
});

test("an unconfined container does not relabel the volumes that it shares with the pod's others", (t) => {
  const untouched = { labels: [], Binds: undefined, plain: 1 };
  t.deepEqual(sent({ privileged: true, seLinux: { type: 'container_t' } }), untouched);
  t.deepEqual(sent({}, { hostPID: true, seLinuxLevel: undefined }), untouched);
  t.deepEqual(sent({ seLinux: {} }, { hostIPC: true, seLinuxLevel: undefined }), untouched);
});

test('a confined container without a known level gives volumes the shared label', (t) => {
  t.deepEqual(sent({ seLinux: { type: 'container_t' } }, { hostPID: true, seLinuxLevel: undefined }).Binds, [
    '/pods/u-1/data:/data:rw,z',
  ]);
});

test('options and paths that the engine would split are rejected', (t) => {
  t.throws(() => sent({ seLinux: { user: 'system_u:system_r:spc_t' } }), { message: /^seLinuxOptions\.user / });
  t.throws(() => sent({ seLinux: { level: 's0,label=disable' } }), { message: /not a valid SELinux level$/ });
  t.throws(() => sent({}, {}, { containerPath: '/data:rw' }), { message: /use a path without colons$/ });
});
