/**
 * Node housekeeping on a Docker Engine whose small disk is filled, first by images and then by a pod. The clock is
 * advanced, because nothing is deleted below a minimum age.
 */
import { execFileSync, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import Docker from 'dockerode';
import { nodeLinkDefinitions } from '../../../actors/node-links/definitions.js';
import { Heartbeats } from '../../../actors/node-links/heartbeats.js';
import { MemoryBus } from '../../../bus/memory-bus.js';
import { ControlPlane } from '../../../server/control-plane/control-plane.js';
import { startTestEngine } from '../../../tools/test-runner/test-engine.js';
import { FileAgentState } from '../../../node-agent/node/agent-state.js';
import type { Housekeeping } from '../../../node-agent/node/lazy-housekeeping.js';
import { NodeAgent } from '../../../node-agent/node/node-agent.js';
import { NodeHousekeeping } from '../../../node-agent/housekeeping/node-housekeeping.js';
import { parseThresholds } from '../../../node-agent/housekeeping/thresholds.js';
import { dockerOptions } from '../../../node-agent/containers/docker-address.js';
import { DockerRuntime } from '../../../node-agent/containers/docker-runtime.js';
import { CgroupUsage } from '../../../node-agent/cgroups/cgroup-usage.js';
import { NetworkProbeTransport } from '../../../node-agent/probes/network-probe-transport.js';
import { performRootTask } from '../../../node-agent/root-work/root-tasks.js';
import { DiskVolumes } from '../../../node-agent/volumes/disk-volumes.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger as logger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { SystemTurn } from '../../../runtime/process/turn.js';
import { MemoryStore } from '../../../runtime/snapshots/memory-store.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { createContainer } from '../../../server/wiring/wiring.js';
import { waitFor } from '../../harness/deadlines.js';
import { findDocker } from '../../harness/cluster/images.js';

const whyNot =
  process.getuid?.() === 0
    ? (await findDocker()).docker
      ? ''
      : ' (skipped: no Docker Engine)'
    : ' (skipped: needs root)';
const asRoot = whyNot ? test.skip : test;

const MB = 1024 ** 2;
const DISK_MB = 400;

/** The system clock with an adjustable offset. */
class LaterClock extends SystemClock {
  laterMs = 0;

  override now(): number {
    return super.now() + this.laterMs;
  }

  override monotonic(): number {
    return super.monotonic() + this.laterMs;
  }
}

asRoot(
  `image garbage collection frees a full disk, and only the pod that fills it again is evicted${whyNot}`,
  async (t) => {
    const disk = mkdtempSync('/var/tmp/full-');
    const image = `${disk}.img`;
    const mount = `truncate -s ${DISK_MB}M ${image} && mkfs.ext4 -q -m 0 ${image} && mount -o loop ${image} ${disk}`;
    // A container may have no loop devices.
    execFileSync('sh', ['-c', `${mount} || mount -t tmpfs -o size=${DISK_MB}m tmpfs ${disk}`], { stdio: 'ignore' });
    t.teardown(() => {
      execFileSync('umount', ['--lazy', disk]);
      rmSync(disk, { recursive: true });
      rmSync(image, { force: true });
    });
    const { engine, entering, stop } = await startTestEngine(disk);
    t.teardown(stop);
    if (engine.kind === 'absent') return t.fail(engine.reason);

    const program = fileURLToPath(new URL('../../harness/servers/image-registry.js', import.meta.url));
    const [enter, ...args] = [...entering, process.execPath, program, '5000'];
    const registry = spawn(enter, args, { stdio: 'ignore' });
    t.teardown(() => registry.kill());

    const clock = new LaterClock();
    const ports = { clock, turn: new SystemTurn(), random: new SystemRandom(), bus: new MemoryBus(), logger };
    const container = createContainer({
      ...ports,
      store: new MemoryStore({ clock, turn: ports.turn, incarnation: 'test' }),
      incarnation: 'test',
    });
    const controlPlane = container.resolve(ControlPlane);
    await controlPlane.start(['node-link', 'node-link-keeper']);
    await controlPlane.ensure([
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } },
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'kube-node-lease' } },
      { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default', namespace: 'default' } },
    ]);
    await controlPlane.run(nodeLinkDefinitions({ caches: controlPlane.caches, heartbeats: new Heartbeats(clock) }), []);

    const dataDirectory = join(disk, 'agent');
    const runtime = new DockerRuntime({
      asRoot: performRootTask,
      docker: engine.docker,
      nodeName: 'here',
      clusterId: randomUUID(),
      clock,
      logger,
    });
    const care = Promise.withResolvers<Housekeeping>();
    const agent = new NodeAgent({
      ...ports,
      nodeName: 'here',
      runtime,
      volumes: new DiskVolumes({
        asRoot: performRootTask,
        root: join(dataDirectory, 'pods'),
        clock,
        allocatable: () => ({ cpuMillis: 2_000, memoryBytes: 4e9 }),
      }),
      transport: new NetworkProbeTransport(),
      dataStore: new FileAgentState(join(dataDirectory, 'agent.json')),
      host: { usage: async () => new CgroupUsage(dataDirectory), forwardPort: async () => undefined },
      loadHousekeeping: async (cared) => {
        const thresholds = parseThresholds('nodefs.available<20%,imagefs.available<20%');
        const images = { highPercent: 25, lowPercent: 10 };
        const print = () => {};
        const upkeep = new NodeHousekeeping({ dataDirectory, thresholds, images, print }, cared);
        care.resolve(upkeep);
        // The test triggers each housekeeping run itself.
        return {
          stop: () => {},
          runOnce: async () => 3_600_000,
          recordPull: (...pulled) => upkeep.recordPull(...pulled),
          requiredCredentials: (...image) => upkeep.requiredCredentials(...image),
        };
      },
      options: { addresses: [{ type: 'InternalIP', address: '127.0.0.1' }] },
    });
    await agent.start();
    t.teardown(async () => {
      await agent.stop();
      await runtime.removeAll();
      await runtime.close();
      controlPlane.stop();
    });

    const pod = (name: string) => controlPlane.caches.loaded('pods')!.get(`default/${name}`)?.object as Pod | undefined;
    const statuses = () =>
      controlPlane.caches
        .loaded('pods')!
        .list()
        .map(({ object }) => (object as Pod).status);
    const until = (what: string, holds: () => boolean) =>
      waitFor(holds, () => `${what}: ${JSON.stringify(statuses())}`, { withinMs: 240_000, everyMs: 50 });
    const create = async (name: string, from: string, script: string) => {
      const volumeMounts = [{ name: 'scratch', mountPath: '/scratch' }];
      const containers = [
        { name: 'c', image: `127.0.0.1:5000/${from}`, command: ['/busybox', 'sh', '-c', script], volumeMounts },
      ];
      const spec = {
        containers,
        volumes: [{ name: 'scratch', emptyDir: {} }],
        nodeName: 'here',
        automountServiceAccountToken: false,
        terminationGracePeriodSeconds: 1,
      };
      await controlPlane
        .clientFor('test')
        .create('pods', { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'default' }, spec });
    };
    const freeMB = async () => {
      const { bavail, bsize } = await statfs(disk);
      return (bavail * bsize) / MB;
    };
    const idle = '/busybox sleep 1000';

    const docker = new Docker(dockerOptions(engine.docker));
    const large = ['one-40', 'two-40', 'three-40'];
    for (const [i, from] of large.entries()) await create(`p${i}`, from, idle);
    await until('the pods run', () => large.every((_, i) => pod(`p${i}`)?.status?.phase === 'Running'));
    const full = await freeMB();
    for (const i of [0, 1]) await controlPlane.clientFor('test').delete('pods', `default/p${i}`);
    await until('two are gone', () => !pod('p0') && !pod('p1'));
    // The tag shows that the machine's user wants to keep the image.
    await docker.getImage(`127.0.0.1:5000/${large[0]}`).tag({ repo: 'mine', tag: '1' });
    clock.laterMs += 600_000;
    await (await care.promise).runOnce();
    const names = (await docker.listImages()).flatMap(({ RepoTags }) => RepoTags ?? []);
    t.deepEqual(
      names.filter((name) => name !== 'troupe/pause:1').sort(),
      ['127.0.0.1:5000/one-40:latest', '127.0.0.1:5000/three-40:latest', 'mine:1'],
      'the unused image is deleted, and the one that the user tagged is kept',
    );
    t.true((await freeMB()) > full + 35);

    const left = Math.floor(await freeMB());
    await create('eater', 'small-0', `/busybox dd if=/dev/zero of=/scratch/x bs=1M count=${left - 30}; ${idle}`);
    await create('bystander', 'small-0', `/busybox dd if=/dev/zero of=/scratch/x bs=1M count=5; ${idle}`);
    await until(
      'both have written',
      () => pod('eater')?.status?.phase === 'Running' && pod('bystander')?.status?.phase === 'Running',
    );
    while ((await freeMB()) > 40) await new Promise((resolve) => setTimeout(resolve, 100));
    await (await care.promise).runOnce();
    await until('it is evicted', () => pod('eater')?.status?.phase === 'Failed');
    t.like(pod('eater')!.status, { reason: 'Evicted' });
    t.regex(
      pod('eater')!.status!.message!,
      /^The node was low on resource: ephemeral-storage. Threshold quantity: \d+/,
    );
    while ((await freeMB()) < left - 20) await new Promise((resolve) => setTimeout(resolve, 100));
    await (await care.promise).runOnce();
    await (await care.promise).runOnce();
    t.deepEqual([pod('bystander')?.status?.phase, pod('p2')?.status?.phase], ['Running', 'Running']);
  },
);
