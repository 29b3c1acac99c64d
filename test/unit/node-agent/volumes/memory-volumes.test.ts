/** The volumes of Secrets and tokens are in memory, and the keys of pod certificates are encrypted. */
import { randomUUID } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import { NodeKey } from '../../../../node-agent/offline/node-key.js';
import { performRootTask, type RootWork } from '../../../../node-agent/root-work/root-tasks.js';
import { DiskVolumes, type DiskVolumesOptions } from '../../../../node-agent/volumes/disk-volumes.js';
import { mountsBelow } from '../../../../node-agent/volumes/mounts.js';
import type { VolumeSources } from '../../../../node-agent/volumes/pod-volumes.js';
import { isInMemory } from '../../../../runtime/process/memory-file-systems.js';
import { SharedMemory } from '../../../../node-agent/volumes/shared-memory.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import type { Pod, Secret } from '../../../../schemas/meta/object.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { asRoot, onLinux } from '../../../harness/skip-if.js';

const volumes = [
  { name: 'secret', secret: { secretName: 'login' } },
  { name: 'projected', projected: { sources: [{ secret: { name: 'login' } }] } },
  { name: 'token', projected: { sources: [{ serviceAccountToken: { path: 'token' } }] } },
  { name: 'tls', projected: { sources: [{ podCertificate: { keyType: 'ED25519', keyPath: 'key' } }] } },
  { name: 'settings', configMap: { name: 'settings', optional: true } },
];
const pod = {
  metadata: { name: 'web', namespace: 'default', uid: 'uid-1' },
  spec: { volumes, containers: [{ name: 'c', volumeMounts: volumes.map(({ name }) => ({ name, mountPath: name })) }] },
} as Pod;
const SECRET_VOLUMES = ['secret', 'projected', 'token', 'tls'];

const withoutMounts: RootWork = async (task) => {
  if (task.kind === 'memory') throw new Error('permission denied');
  await performRootTask(task);
};

/** Returns the files with a secret that would be left after a power failure. */
function secretsOnDisk(directory: string): string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => path.join(parentPath, name))
    .filter((file) => !isInMemory(file) && /MARKER|PRIVATE KEY/.test(readFileSync(file, 'utf8')));
}

function aNode(t: ExecutionContext) {
  const data = mkdtempSync('/var/tmp/troupe-memory-'); // Unlike /tmp, it is never a tmpfs.
  const clusterId = randomUUID();
  t.teardown(async () => {
    for (const each of [data, `/dev/shm/troupe-${clusterId}`]) await performRootTask({ kind: 'remove', path: each });
  });
  const clock = new ManualClock();
  const state = { password: 'MARKER-1', isOnline: true };
  const expiresAtMs = clock.now() + 3_600_000;
  const online = async <T>(value: T): Promise<T> => (state.isOnline ? value : Promise.reject(new Error('offline')));
  const sources = {
    configMap: async () => undefined,
    secret: () => online({ data: { password: btoa(state.password) } } as unknown as Secret),
    token: async () => ({ token: 'MARKER-token', expiresAtMs }),
    requestCertificate: async () => ({ state: 'Issued', chain: 'chain', refreshAtMs: expiresAtMs, expiresAtMs }),
  } as unknown as VolumeSources;
  const nodeKey = new NodeKey(path.join(data, 'node-key'), new SystemRandom());
  const allocatable = () => ({ cpuMillis: 1, memoryBytes: 1 });
  const common = { root: path.join(data, 'pods'), clock, allocatable, asRoot: performRootTask };
  const agent = (options: Partial<DiskVolumesOptions> = {}) =>
    new DiskVolumes({ ...common, memory: {}, nodeKey, ...options });
  const sharedMemory = new SharedMemory(clusterId);
  const seeing = (isVisible: (file: string) => boolean) => ({
    fallback: { sharedMemory, isVisible: async (file: string) => isVisible(file) },
  });
  return { data, clusterId, state, sources, nodeKey, agent, seeing, oldAgent: () => new DiskVolumes(common) };
}

const read = (paths: ReadonlyMap<string, string>, volume: string, file: string): string =>
  readFileSync(path.join(paths.get(volume)!, file), 'utf8');
const inMemory = (paths: ReadonlyMap<string, string>): string[] =>
  [...paths].filter(([, directory]) => isInMemory(directory)).map(([name]) => name);

asRoot('Secrets, tokens and keys never reach the disk, are updated, and are refilled after a boot', async (t) => {
  const { agent, sources, data, state } = aNode(t);
  const disk = agent();
  const paths = await disk.prepare(pod, sources, true);
  t.deepEqual(inMemory(paths), SECRET_VOLUMES);
  t.is(statSync(paths.get('secret')!).mode & 0o7777, 0o777);
  state.password = 'MARKER-2';
  await disk.refresh(pod, sources);
  t.is(read(paths, 'secret', 'password'), 'MARKER-2');
  const key = read(paths, 'tls', 'key');
  await agent().prepare(pod, sources, false);
  t.is((await mountsBelow(data)).length, 4);
  await performRootTask({ kind: 'unmount', path: data });
  t.deepEqual(secretsOnDisk(data), []);
  const refilled = await agent().prepare(pod, sources, true);
  t.deepEqual(inMemory(refilled), SECRET_VOLUMES);
  t.deepEqual([read(refilled, 'token', 'token'), read(refilled, 'tls', 'key')], ['MARKER-token', key]);
  t.is(disk.secretsOnDisk, undefined);
});

asRoot('a terminated pod keeps no Secret and no mount', async (t) => {
  const { agent, sources, data } = aNode(t);
  const disk = agent();
  await disk.prepare(pod, sources, true);
  await disk.subPath(pod, 'secret', 'password');
  await disk.removeScratch(pod);
  t.deepEqual(await mountsBelow(data), []);
  t.deepEqual(readdirSync(path.join(data, 'pods/uid-1/volumes')), ['settings']);
  t.false(existsSync(path.join(data, 'pods/uid-1/certificates')));
});

asRoot('a running pod of 0.3.0 keeps its directories, which move to memory at its next start', async (t) => {
  const { agent, oldAgent, sources, data, state, nodeKey } = aNode(t);
  const before = await oldAgent().prepare(pod, sources);
  const key = read(before, 'tls', 'key');
  const { ino, dev } = statSync(before.get('secret')!);
  const disk = agent();
  t.deepEqual(await disk.prepare(pod, sources, false), before);
  state.password = 'MARKER-2';
  await disk.refresh(pod, sources);
  t.like(statSync(before.get('secret')!), { ino, dev });
  t.is(read(before, 'secret', 'password'), 'MARKER-2');
  t.deepEqual(disk.secretsOnDisk, { pods: ['default/web'], lacksMemory: false });
  nodeKey.allowConversion();
  const after = await disk.prepare(pod, sources, true);
  t.is(disk.secretsOnDisk, undefined);
  t.deepEqual([inMemory(after), read(after, 'tls', 'key')], [SECRET_VOLUMES, key]);
  await performRootTask({ kind: 'unmount', path: data });
  t.deepEqual(secretsOnDisk(data), []);
});

asRoot('while the content cannot be fetched, only a running pod uses its files of 0.3.0', async (t) => {
  const { agent, oldAgent, sources, state } = aNode(t);
  await oldAgent().prepare(pod, sources);
  state.isOnline = false;
  await t.throwsAsync(agent().prepare(pod, sources, true), { message: /offline/ });
  t.is(read(await agent().prepare(pod, sources, false), 'secret', 'password'), 'MARKER-1');
});

asRoot('a mount that the runtime does not see is undone, and shared memory is used', async (t) => {
  const { agent, seeing, sources, data } = aNode(t);
  const paths = await agent({ memory: seeing((file) => !file.startsWith(data)) }).prepare(pod, sources, true);
  t.regex(paths.get('secret')!, /^\/dev\/shm\//);
  t.deepEqual(await mountsBelow(data), []);
});

onLinux(
  'an agent that cannot mount uses a private directory in shared memory, and deletes it with the pod',
  async (t) => {
    const { agent, seeing, sources, data, clusterId } = aNode(t);
    const options = { asRoot: withoutMounts, memory: seeing(() => true) };
    const paths = await agent(options).prepare(pod, sources, true);
    t.deepEqual(inMemory(paths), SECRET_VOLUMES);
    t.is(read(paths, 'projected', 'password'), 'MARKER-1');
    t.is(statSync(`/dev/shm/troupe-${clusterId}`).mode & 0o777, 0o700);
    t.deepEqual(secretsOnDisk(data), []);
    t.deepEqual(await agent(options).prepare(pod, sources, false), paths);
    await agent(options).remove('uid-1');
    t.false(existsSync(paths.get('secret')!));
  },
);

onLinux('a directory in shared memory that others can enter is replaced by a private one', async (t) => {
  const { agent, seeing, sources, clusterId } = aNode(t);
  const planted = `/dev/shm/troupe-${clusterId}`;
  mkdirSync(planted);
  chmodSync(planted, 0o777);
  const disk = agent({ asRoot: withoutMounts, memory: seeing(() => true) });
  const paths = await disk.prepare(pod, sources, true);
  const own = new SharedMemory(clusterId).find()!;
  t.teardown(() => rmSync(own, { recursive: true }));
  t.deepEqual(readdirSync(planted), []);
  t.is(read(paths, 'secret', 'password'), 'MARKER-1');
  t.true(paths.get('secret')!.startsWith(`${planted}.`));
  t.is(disk.secretsOnDisk, undefined);
});

onLinux('a runtime that sees no directory in memory gets one on the disk, which is reported', async (t) => {
  const { agent, seeing, sources } = aNode(t);
  const disk = agent({ asRoot: withoutMounts, memory: seeing(() => false) });
  const paths = await disk.prepare(pod, sources, true);
  t.is(read(paths, 'secret', 'password'), 'MARKER-1');
  t.deepEqual(disk.secretsOnDisk, { pods: ['default/web'], lacksMemory: true });
});

onLinux(
  'no Secret is written if a mount fails on a node that must mount, or if the runtime does not answer',
  async (t) => {
    const { agent, seeing, sources, data } = aNode(t);
    await t.throwsAsync(agent({ asRoot: withoutMounts }).prepare(pod, sources, true), { message: /permission denied/ });
    const runtime = { isUp: false };
    const memory = seeing(() => {
      if (!runtime.isUp) throw new Error('the engine is down');
      return true;
    });
    const disk = agent({ asRoot: withoutMounts, memory });
    await t.throwsAsync(disk.prepare(pod, sources, true), { message: /the engine is down/ });
    t.deepEqual(secretsOnDisk(data), []);
    runtime.isUp = true;
    t.deepEqual(inMemory(await disk.prepare(pod, sources, true)), SECRET_VOLUMES);
  },
);
