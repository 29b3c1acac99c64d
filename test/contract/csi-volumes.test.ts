/** CSI volumes with real mounts. Wherever the agent is killed, no mount leaks and no running pod loses one. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import type { CsiVolume } from '../../node-agent/volumes/csi/csi-volume.js';
import type { CsiSources } from '../../node-agent/volumes/csi/csi-volumes.js';
import { NodePlugins, type DriverReport } from '../../node-agent/volumes/csi/node-plugins.js';
import { nodeCapabilities } from '../../node-agent/volumes/csi/csi-messages.js';
import { performRootTask } from '../../node-agent/root-work/root-tasks.js';
import { mountsBelow, unmountBelow } from '../../node-agent/volumes/mounts.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger as logger } from '../../runtime/process/logger.js';
import type { CsiVolumeInfo } from '../../schemas/messages/csi-volumes.js';
import type { Pod } from '../../schemas/meta/object.js';
import { DRIVER, DirectoryDriver } from '../harness/servers/csi/directory-driver.js';
import { KUBERNETES_DRIVER, KubernetesDriver, csiBinariesDirectory } from '../harness/servers/csi/kubernetes-driver.js';
import { waitFor } from '../harness/deadlines.js';
import { asRoot } from '../harness/skip-if.js';

const clock = new SystemClock();

const aPod = (uid: string): Pod =>
  ({ metadata: { name: 'db-0', namespace: 'shop', uid }, spec: { serviceAccountName: 'db', containers: [] } }) as never;

const aVolume = (more: Partial<CsiVolume> = {}): CsiVolume => ({
  name: 'pv-1',
  driver: DRIVER,
  handle: 'disk-1',
  isInline: false,
  isBlock: false,
  isReadOnly: false,
  fsType: '',
  accessModes: ['ReadWriteOnce'],
  mountOptions: [],
  attributes: { tier: 'fast' },
  bytes: 2_000,
  ...more,
});

type Driver = Pick<DirectoryDriver, 'hooks' | 'calls' | 'start' | 'stop'>;
type DriverIn = (root: string, disks: string) => Driver;

const folders =
  (capabilities?: readonly number[]) =>
  (root: string, disks: string): DirectoryDriver =>
    new DirectoryDriver(root, disks, capabilities);

/** A node whose agent can be restarted while its driver keeps running. */
async function aMachine<D extends Driver>(t: ExecutionContext, driverIn: (root: string, disks: string) => D) {
  const folder = mkdtempSync('/tmp/troupe-csi-');
  const root = join(folder, 'kubelet');
  const driver = driverIn(root, join(folder, 'disks'));
  const facts: { now: CsiVolumeInfo } = { now: { secrets: { stage: { key: 's' } }, claimedBytes: 2_000 } };
  const told: { drivers?: DriverReport; grown: number } = { grown: 0 };
  const agents: NodePlugins[] = [];
  const sources: CsiSources = {
    getVolumeInfo: async () => facts.now,
    token: async (audience) => ({ token: `for ${audience}`, expiresAtMs: Date.UTC(2026, 0, 1) }),
    async reportResized() {
      told.grown++;
    },
    ownershipIsSlow() {},
  };
  /** Starts a new agent. The previous one's in-memory state is lost, and its pending calls never return. */
  const start = async (bootId = 'boot-1') => {
    const tell = async (drivers: DriverReport) => void (told.drivers = drivers);
    delete told.drivers;
    const agent = new NodePlugins({
      dataDirectory: folder,
      root,
      clock,
      logger,
      bootId,
      reportDrivers: tell,
      removeSlices: async () => {},
      onDevicesChanged: () => {},
      podResources: { activePods: () => [], claimedDevices: async () => [] },
      asRoot: performRootTask,
    });
    agents.push(agent);
    await agent.onHostPathMount(join(root, 'plugins'));
    if (agents.length === 1) await driver.start();
    await waitFor(() => told.drivers?.drivers.length === 1);
    return agent.volumes!;
  };
  t.teardown(async () => {
    for (const agent of agents) agent.stop();
    driver.stop();
    await unmountBelow(folder);
    rmSync(folder, { recursive: true });
  });
  const mounts = async () => (await mountsBelow(root)).filter((path) => path !== root).length;
  return { root, driver, facts, told, sources, start, mounts };
}

asRoot('a CSI driver registers, receives complete requests, and is called in reverse order on teardown', async (t) => {
  const { root, driver, facts, told, sources, start, mounts } = await aMachine(t, folders());
  const volumes = await start();
  await waitFor(() => driver.registered?.isRegistered);
  t.deepEqual(told.drivers, {
    drivers: [{ name: DRIVER, nodeID: 'machine-1', topologyKeys: ['example.com/rack'], volumesMax: 7 }],
    topology: { 'example.com/rack': 'r1' },
  });
  facts.now = {
    ...facts.now,
    driver: { podInfoOnMount: true, tokenRequests: [{ audience: 'vault' }], volumeLifecycleModes: ['Persistent'] },
    attachment: { attached: false, metadata: {}, error: 'no such disk' },
  };
  const pod = aPod('uid-1');
  await t.throwsAsync(volumes.setUp(pod, aVolume(), sources, undefined), {
    message: /^failed to attach volume: no such disk$/,
  });
  t.deepEqual(driver.calls, []);
  facts.now = { ...facts.now, attachment: { attached: true, metadata: { device: '/dev/x' } } };
  const path = await volumes.setUp(pod, aVolume(), sources, undefined);
  t.is(path, join(root, 'pods/uid-1/volumes/kubernetes.io~csi/pv-1/mount'));
  t.is(readFileSync(join(path, 'name'), 'utf8'), 'disk-1');
  t.like(driver.told['stage'], { volumeId: 'disk-1', publishContext: { device: '/dev/x' }, secrets: { key: 's' } });
  t.deepEqual(driver.told['publish'].capability, { mount: { fsType: '' }, access: { mode: 1 } });
  t.deepEqual(driver.told['publish'].context, {
    tier: 'fast',
    'csi.storage.k8s.io/pod.name': 'db-0',
    'csi.storage.k8s.io/pod.namespace': 'shop',
    'csi.storage.k8s.io/pod.uid': 'uid-1',
    'csi.storage.k8s.io/serviceAccount.name': 'db',
    'csi.storage.k8s.io/ephemeral': 'false',
    'csi.storage.k8s.io/serviceAccount.tokens':
      '{"vault":{"token":"for vault","expirationTimestamp":"2026-01-01T00:00:00Z"}}',
  });
  t.deepEqual(volumes.inUse, [`kubernetes.io/csi/${DRIVER}^disk-1`]);
  await volumes.tearDown('uid-1');
  t.deepEqual(driver.calls, ['stage', 'publish', 'unpublish', 'unstage']);
  t.deepEqual([await mounts(), readdirSync(join(root, 'pods')), volumes.inUse], [0, [], []]);
});

interface Kind {
  readonly whose: string;
  readonly driverIn: DriverIn;
  readonly volume: Partial<CsiVolume>;
  /** The number of mounts of a volume that one pod uses. */
  readonly mountsEach: number;
}

const kinds: readonly Kind[] = [
  { whose: 'a driver', driverIn: folders(), volume: {}, mountsEach: 2 },
  {
    whose: "Kubernetes' own driver",
    driverIn: (root, disks) => new KubernetesDriver(root, disks),
    volume: { driver: KUBERNETES_DRIVER, handle: '1' },
    mountsEach: 1,
  },
];

for (const { whose, driverIn, volume: more, mountsEach } of csiBinariesDirectory ? kinds : kinds.slice(0, 1))
  asRoot(`after an agent crash at any step, a volume of ${whose} is mounted once or fully cleaned up`, async (t) => {
    const { root, driver, sources, start, mounts } = await aMachine(t, driverIn);
    const [pod, volume] = [aPod('uid-1'), aVolume(more)];
    const path = join(root, 'pods/uid-1/volumes/kubernetes.io~csi/pv-1/mount');
    /** Runs until the driver reaches this point, and simulates an agent crash there. */
    const killedAt = async (point: string, act: (volumes: Awaited<ReturnType<typeof start>>) => Promise<unknown>) => {
      const volumes = await start();
      const reached = Promise.withResolvers<void>();
      driver.hooks.at = (now) => {
        if (now !== point) return;
        reached.resolve();
        return new Promise(() => {});
      };
      act(volumes).catch(() => {});
      await reached.promise;
      driver.hooks.at = undefined as never;
    };
    for (const point of ['stage before', 'stage after', 'publish before', 'publish after']) {
      await killedAt(point, (volumes) => volumes.setUp(pod, volume, sources, undefined));
      await (await start()).tearDown('uid-1');
      t.deepEqual([await mounts(), readdirSync(join(root, 'pods'))], [0, []], `${point}, and the pod was deleted`);
      await killedAt(point, (volumes) => volumes.setUp(pod, volume, sources, undefined));
      const next = await start();
      await next.setUp(pod, volume, sources, undefined);
      t.deepEqual([await mounts(), existsSync(join(path, 'name'))], [mountsEach, true], point);
      await next.tearDown('uid-1');
    }
    for (const point of ['unpublish before', 'unpublish after', 'unstage before', 'unstage after']) {
      await (await start()).setUp(pod, volume, sources, undefined);
      await killedAt(point, (volumes) => volumes.tearDown('uid-1'));
      await (await start()).tearDown('uid-1');
      t.deepEqual([await mounts(), readdirSync(join(root, 'pods'))], [0, []], point);
    }
  });

asRoot(
  'a volume stays mounted through agent restarts and driver errors, and is remounted after a reboot',
  async (t) => {
    const { driver, facts, sources, start, mounts, told } = await aMachine(t, folders());
    const first = await start();
    const path = await first.setUp(aPod('uid-1'), aVolume(), sources, undefined);
    const second = await start();
    driver.calls.length = 0;
    const unknown = { ...sources, getVolumeInfo: () => Promise.reject(new Error('nobody answers')) };
    t.is(await second.setUp(aPod('uid-1'), aVolume(), unknown, undefined), path);
    t.deepEqual([driver.calls, second.inUse.length], [[], 1]);
    facts.now = { ...facts.now, driver: { requiresRepublish: true } };
    driver.hooks.at = () => Promise.reject(new Error('disk on fire'));
    await t.throwsAsync(second.refresh(aPod('uid-1'), aVolume(), sources, undefined), { message: /disk on fire/ });
    t.is(readFileSync(join(path, 'name'), 'utf8'), 'disk-1');
    driver.hooks.at = undefined as never;
    await second.refresh(aPod('uid-1'), aVolume({ bytes: 3_000 }), sources, undefined);
    t.deepEqual([driver.told['expand'].range, told.grown], [{ requiredBytes: 3_000 }, 1]);
    // A second pod uses the same volume. It is staged once per node, and unstaged with the last pod.
    await second.setUp(aPod('uid-2'), aVolume(), sources, undefined);
    driver.calls.length = 0;
    await second.tearDown('uid-1');
    t.deepEqual([driver.calls, await mounts()], [['unpublish'], 2]);
    await unmountBelow(join(path, '../../../../../..', 'uid-2'));
    const rebooted = await start('boot-2');
    await rebooted.setUp(aPod('uid-2'), aVolume(), sources, undefined);
    t.is(await mounts(), 2);
    await rebooted.tearDown('uid-2');
    t.is(await mounts(), 0);
  },
);

asRoot('an inline volume requires the Ephemeral mode, is not staged, and follows fsGroupPolicy', async (t) => {
  const { driver, facts, sources, start, mounts } = await aMachine(t, folders([nodeCapabilities.stage]));
  const volumes = await start();
  const inline = aVolume({ isInline: true, name: 'scratch', handle: 'csi-1' });
  const group = { gid: 2_000, readOnly: false };
  const whyNot = async () => (await t.throwsAsync(volumes.setUp(aPod('uid-1'), inline, sources, group))).message;
  t.regex(await whyNot(), /^volume mode "Ephemeral" not supported by driver .* \(no CSIDriver object\)$/);
  facts.now = { driver: { volumeLifecycleModes: ['Ephemeral'], fsGroupPolicy: 'File' }, secrets: {} };
  const path = await volumes.setUp(aPod('uid-1'), inline, sources, group);
  t.is(statSync(path).gid, 2_000);
  t.deepEqual([driver.calls, await mounts()], [['publish'], 1]);
  await volumes.tearDown('uid-1');
  t.deepEqual([driver.calls, await mounts()], [['publish', 'unpublish'], 0]);
});
