import { execFileSync, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { lstat, mkdir, mkdtemp, readdir, readFile, readlink, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import test, { type ExecutionContext } from 'ava';
import { performRootTask } from '../../../../node-agent/root-work/root-tasks.js';
import { DiskVolumes } from '../../../../node-agent/volumes/disk-volumes.js';
import { VolumeError, type VolumeSources } from '../../../../node-agent/volumes/pod-volumes.js';
import type { ConfigMap, PersistentVolume, Pod, Secret, Volume } from '../../../../schemas/meta/object.js';
import { mountsBelow } from '../../../../node-agent/volumes/mounts-below.js';
import { asRoot } from '../../../harness/skip-if.js';

const clock = { now: () => Date.UTC(2026, 0, 2, 3, 4, 5), monotonic: () => 0, after: () => ({ cancel() {} }) };

function aPod(volumes: Volume[], spec: object = {}): Pod {
  const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: 'web-0',
      namespace: 'default',
      uid: 'uid-1',
      resourceVersion: '1',
      creationTimestamp: '',
      labels: { b: '2', a: '1' },
    },
    spec: { containers: [{ name: 'c', volumeMounts, resources: { limits: { cpu: '250m' } } }], volumes, ...spec },
  } as Pod;
}

function aSource({
  configMap,
  secret,
  volume,
}: {
  configMap?: object;
  secret?: object;
  volume?: object;
} = {}): VolumeSources {
  return {
    configMap: async () => configMap as ConfigMap | undefined,
    secret: async () => secret as Secret | undefined,
    volume: async () => volume as PersistentVolume | undefined,
    getVolumeInfo: async () => ({ secrets: {} }),
    reportResized: async () => {},
    ownershipIsSlow: () => {},
    warn: () => {},
    trustAnchors: async () => undefined,
    requestCertificate: async () => ({ request: 'req', state: 'Pending' }),
    token: async (audience, seconds) => ({ token: `for ${audience}`, expiresAtMs: clock.now() + seconds * 1000 }),
  };
}

async function aDisk(t: ExecutionContext) {
  const root = await mkdtemp(join(tmpdir(), 'troupe-volumes-'));
  const disk = new DiskVolumes({
    asRoot: performRootTask,
    root,
    clock,
    allocatable: () => ({ cpuMillis: 2000, memoryBytes: 1024 ** 3 }),
  });
  t.teardown(async () => {
    await disk.remove('uid-1');
    await rm(root, { recursive: true });
  });
  return { root, disk };
}

async function prepared(disk: DiskVolumes, pod: Pod, sources = aSource()): Promise<string> {
  const paths = await disk.prepare(pod, sources);
  return paths.get('v') ?? '';
}

const modeOf = async (path: string) => (await stat(path)).mode & 0o7777;

test('an emptyDir is world-writable regardless of the umask, and keeps its content when prepared again', async (t) => {
  const { disk } = await aDisk(t);
  const pod = aPod([{ name: 'v', emptyDir: {} }]);
  const path = await prepared(disk, pod);
  t.is(await modeOf(path), 0o777);
  await writeFile(join(path, 'kept'), 'x');
  await prepared(disk, pod);
  t.deepEqual(await readdir(path), ['kept']);
});

test('a file in a volume can be read, but not through a symlink that leaves the volume', async (t) => {
  const { disk } = await aDisk(t);
  const pod = aPod([{ name: 'v', emptyDir: {} }]);
  const path = await prepared(disk, pod);
  await writeFile(join(path, 'env'), "A='1'");
  await symlink('env', join(path, 'inside'));
  await symlink('/etc/passwd', join(path, 'outside'));
  const read = (name: string, bytesMax = 100) => disk.readVolume(pod, 'v', name, bytesMax);
  t.deepEqual([await read('env'), await read('inside')], ["A='1'", "A='1'"]);
  for (const name of ['outside', '.', '../../../../../../../../etc/passwd'])
    await t.throwsAsync(read(name), { instanceOf: VolumeError, message: /is not a regular file in the volume$/ }, name);
  await t.throwsAsync(read('none'), { instanceOf: VolumeError, message: 'cannot read "none": ENOENT' });
  await t.throwsAsync(read('env', 2), { instanceOf: VolumeError, message: /larger than 2 bytes$/ });
});

asRoot('a Memory emptyDir is a tmpfs with its size limit, mounted once and unmounted with the pod', async (t) => {
  const { root, disk } = await aDisk(t);
  const pod = aPod([{ name: 'v', emptyDir: { medium: 'Memory', sizeLimit: '1Mi' } }]);
  const path = await prepared(disk, pod);
  await prepared(disk, pod);
  const mounts = (await readFile('/proc/mounts', 'utf8')).split('\n').filter((line) => line.includes(path));
  t.is(mounts.length, 1);
  t.regex(mounts[0] ?? '', /^tmpfs .* tmpfs rw,.*size=1024k/);
  t.is(await modeOf(path), 0o1777);
  await disk.remove('uid-1');
  t.false((await readFile('/proc/mounts', 'utf8')).includes(path));
  t.deepEqual(await readdir(root), []);
});

asRoot('fsGroup owns an emptyDir, and new files inherit the group', async (t) => {
  const { disk } = await aDisk(t);
  const path = await prepared(disk, aPod([{ name: 'v', emptyDir: {} }], { securityContext: { fsGroup: 4321 } }));
  t.is((await stat(path)).gid, 4321);
  t.is(await modeOf(path), 0o2777);
  await writeFile(join(path, 'new'), '');
  t.is((await stat(join(path, 'new'))).gid, 4321);
});

test('configMap files are served through ..data with their modes, and updates swap ..data atomically', async (t) => {
  const { disk } = await aDisk(t);
  const items = [
    { key: 'a', path: 'deep/a.txt', mode: 0o400 },
    { key: 'b', path: 'b' },
  ];
  const pod = aPod([{ name: 'v', configMap: { name: 'cfg', items, defaultMode: 0o640 } }]);
  const sources = (data: object) => aSource({ configMap: { data, binaryData: { b: 'AAE=' } } });
  const path = await prepared(disk, pod, sources({ a: 'one' }));
  const before = await lstat(join(path, '..data'));
  t.deepEqual((await readdir(path)).filter((name) => !name.startsWith('..2')).sort(), ['..data', 'b', 'deep']);
  t.true((await lstat(join(path, 'b'))).isSymbolicLink());
  t.is(await modeOf(join(path, 'deep/a.txt')), 0o400);
  t.is(await modeOf(join(path, 'b')), 0o640);
  t.deepEqual([...(await readFile(join(path, 'b')))], [0, 1]);

  await disk.refresh(pod, sources({ a: 'one' }));
  t.is((await lstat(join(path, '..data'))).ino, before.ino, 'unchanged content is not rewritten');
  await disk.refresh(pod, sources({ a: 'two' }));
  t.is(await readFile(join(path, 'deep/a.txt'), 'utf8'), 'two');
  t.is((await readdir(path)).filter((name) => name.startsWith('..2026_01_02_03_04_05.')).length, 1);
});

test('removing a key from a configMap removes its file', async (t) => {
  const { disk } = await aDisk(t);
  const pod = aPod([{ name: 'v', configMap: { name: 'cfg' } }]);
  const path = await prepared(disk, pod, aSource({ configMap: { data: { a: '1', b: '2' } } }));
  await disk.refresh(pod, aSource({ configMap: { data: { b: '2' } } }));
  t.deepEqual(
    (await readdir(path)).filter((name) => !name.startsWith('..')),
    ['b'],
  );
});

test('a missing configMap or secret key fails with the kubelet message; an optional volume is empty', async (t) => {
  const { disk } = await aDisk(t);
  await t.throwsAsync(prepared(disk, aPod([{ name: 'v', configMap: { name: 'nope' } }])), {
    instanceOf: VolumeError,
    message: 'MountVolume.SetUp failed for volume "v" : configmap "nope" not found',
  });
  const items = [{ key: 'k', path: 'k' }];
  await t.throwsAsync(
    prepared(disk, aPod([{ name: 'v', secret: { secretName: 's', items } }]), aSource({ secret: { data: {} } })),
    {
      message: 'MountVolume.SetUp failed for volume "v" : references non-existent secret key: k',
    },
  );
  const path = await prepared(disk, aPod([{ name: 'v', configMap: { name: 'nope', optional: true } }]));
  t.deepEqual(
    (await readdir(path)).filter((name) => !name.startsWith('..')),
    [],
  );
});

test('a projected volume combines secrets, downward API values and a token, and refreshes every minute', async (t) => {
  const { disk } = await aDisk(t);
  const volume = {
    name: 'v',
    projected: {
      defaultMode: 0o644,
      sources: [
        { secret: { name: 's' } },
        { serviceAccountToken: { path: 'token', audience: 'api', expirationSeconds: 1000 } },
        {
          downwardAPI: {
            items: [
              { path: 'labels', fieldRef: { fieldPath: 'metadata.labels' } },
              { path: 'cpu', resourceFieldRef: { containerName: 'c', resource: 'limits.cpu', divisor: '1m' } },
            ],
          },
        },
      ],
    },
  } as Volume;
  const sources = aSource({ secret: { data: { password: 'c2VjcmV0' } } });
  const path = await prepared(disk, aPod([volume]), sources);
  const read = (name: string) => readFile(join(path, name), 'utf8');
  t.deepEqual(await Promise.all(['password', 'token', 'labels', 'cpu'].map(read)), [
    'secret',
    'for api',
    'a="1"\nb="2"',
    '250',
  ]);
  t.is(await disk.refresh(aPod([volume]), sources), 60_000);
});

const aToken = (defaultMode: number) =>
  ({ name: 'v', projected: { defaultMode, sources: [{ serviceAccountToken: { path: 'token' } }] } }) as Volume;

asRoot('a token belongs to the user that all containers run as, with the mode that the kubelet gives it', async (t) => {
  const { disk } = await aDisk(t);
  const tokenOf = async (spec: object) => {
    await disk.remove('uid-1');
    const file = join(await prepared(disk, aPod([aToken(0o404)], spec)), 'token');
    const { uid, gid } = await stat(file);
    return [uid, gid, await modeOf(file)];
  };
  const securityContext = { runAsUser: 1000 };
  const other = [{ name: 'other', securityContext: { runAsUser: 1001 } }];
  t.deepEqual(await tokenOf({}), [0, 0, 0o404]);
  t.deepEqual(await tokenOf({ securityContext }), [1000, 0, 0o600]);
  t.deepEqual(await tokenOf({ securityContext: { runAsUser: 0 } }), [0, 0, 0o600]);
  t.deepEqual(await tokenOf({ securityContext: { fsGroup: 2000 } }), [0, 2000, 0o640]);
  t.deepEqual(await tokenOf({ securityContext: { ...securityContext, fsGroup: 2000 } }), [1000, 2000, 0o640]);
  t.deepEqual(await tokenOf({ securityContext, initContainers: other }), [0, 0, 0o404]);
  t.deepEqual(await tokenOf({ initContainers: other }), [0, 0, 0o404]);
  t.deepEqual(await tokenOf({ securityContext, ephemeralContainers: other }), [1000, 0, 0o600]);
});

test('an agent without root changes the owner of a token only if the pod could not read it otherwise', async (t) => {
  const { root } = await aDisk(t);
  const tasks: string[] = [];
  const allocatable = () => ({ cpuMillis: 0, memoryBytes: 0 });
  const disk = new DiskVolumes({
    isRootless: true,
    root,
    clock,
    allocatable,
    asRoot: async ({ kind }) => void tasks.push(kind),
  });
  const otherUser = process.getuid!() + 1;
  const spec = { securityContext: { runAsUser: otherUser } };
  t.is(await modeOf(join(await prepared(disk, aPod([aToken(0o644)], spec)), 'token')), 0o644);
  t.deepEqual(tasks, []);
  await prepared(disk, aPod([aToken(0o400)], spec));
  t.deepEqual(tasks, ['owner']);
});

asRoot(
  'a subPath is bind-mounted once, created with the mode of its volume, and cannot escape the volume',
  async (t) => {
    const { disk } = await aDisk(t);
    const pod = aPod([{ name: 'v', emptyDir: {} }]);
    const path = await prepared(disk, pod);
    const bound = await disk.subPath(pod, 'v', 'made/here');
    t.is(await disk.subPath(pod, 'v', 'made/here'), bound);
    await writeFile(join(bound, 'file'), 'seen');
    t.is(await readFile(join(path, 'made/here/file'), 'utf8'), 'seen');
    t.is(await modeOf(join(path, 'made')), 0o777);
    await symlink('/etc', join(path, 'escape'));
    await symlink('made', join(path, 'inside'));
    await t.throwsAsync(disk.subPath(pod, 'v', 'escape/passwd'), {
      instanceOf: VolumeError,
      message: /^subPath "[^"]+" resolves to a path outside its volume$/,
    });
    await t.throwsAsync(disk.subPath(pod, 'v', '../files'), {
      instanceOf: VolumeError,
      message: /must not contain "\.\."/,
    });
    t.is(await readFile(join(await disk.subPath(pod, 'v', 'inside/here/file')), 'utf8'), 'seen');
  },
);

asRoot('a subPath can name a single configMap file behind the ..data symlink', async (t) => {
  const { disk } = await aDisk(t);
  const pod = aPod([{ name: 'v', configMap: { name: 'files' } }]);
  await prepared(disk, pod, aSource({ configMap: { data: { 'one.conf': 'first' } } }));
  t.is(await readFile(await disk.subPath(pod, 'v', 'one.conf'), 'utf8'), 'first');
});

test('while the control plane is down, a volume keeps its content, also across an agent restart', async (t) => {
  const { root, disk } = await aDisk(t);
  const pod = aPod([{ name: 'v', configMap: { name: 'c' } }]);
  const path = await prepared(disk, pod, aSource({ configMap: { data: { a: '1' } } }));
  const away = { ...aSource(), configMap: () => Promise.reject(new Error('nobody serves up.a.ask')) };
  const next = new DiskVolumes({
    asRoot: performRootTask,
    root,
    clock,
    allocatable: () => ({ cpuMillis: 2000, memoryBytes: 1024 }),
  });
  t.is(await prepared(next, pod, away), path);
  t.is(await readFile(join(path, 'a'), 'utf8'), '1');
  await t.throwsAsync(prepared(next, pod, aSource()), { instanceOf: VolumeError });
  const other = { ...pod, metadata: { ...pod.metadata, uid: 'uid-2' } };
  await t.throwsAsync(prepared(next, other, away), { message: /nobody serves/ });
});

test('a volume that fails to refresh does not block the others', async (t) => {
  const { disk } = await aDisk(t);
  const pod = aPod([
    { name: 'gone', configMap: { name: 'c' } },
    { name: 'v', secret: { secretName: 's' } },
  ]);
  const secret = (text: string) => ({ data: { key: Buffer.from(text).toString('base64') } });
  const path = await prepared(disk, pod, aSource({ configMap: { data: { a: '1' } }, secret: secret('old') }));
  await t.throwsAsync(disk.refresh(pod, aSource({ secret: secret('new') })), { message: /volume "gone"/ });
  t.is(await readFile(join(path, 'key'), 'utf8'), 'new');
});

test('a mount nested in a configMap volume gets a directory that survives updates', async (t) => {
  const { disk } = await aDisk(t);
  const volumeMounts = [
    { name: 'v', mountPath: '/etc/app' },
    { name: 'w', mountPath: '/etc/app/extra/' },
    { name: 'w', mountPath: '/etc/application' },
  ];
  const pod = aPod([{ name: 'v', configMap: { name: 'c' } }], { containers: [{ name: 'c', volumeMounts }] });
  const path = await prepared(disk, pod, aSource({ configMap: { data: { a: '1', b: '1' } } }));
  await disk.refresh(pod, aSource({ configMap: { data: { a: '2' } } }));
  t.deepEqual((await readdir(path)).filter((name) => !name.startsWith('..')).sort(), ['a', 'extra']);
  t.true((await stat(join(path, 'extra'))).isDirectory());
});

asRoot('a restarted agent does not reapply fsGroup to the files in an emptyDir', async (t) => {
  const { root, disk } = await aDisk(t);
  const pod = aPod([{ name: 'v', emptyDir: {} }], { securityContext: { fsGroup: 7 } });
  const path = await prepared(disk, pod);
  t.is((await stat(path)).gid, 7);
  await writeFile(join(path, 'key'), 'secret', { mode: 0o600 });
  const next = new DiskVolumes({
    asRoot: performRootTask,
    root,
    clock,
    allocatable: () => ({ cpuMillis: 2000, memoryBytes: 1024 }),
  });
  await prepared(next, pod);
  t.is(await modeOf(join(path, 'key')), 0o600);
});

test('a hostPath must match its type', async (t) => {
  const { root, disk } = await aDisk(t);
  const file = join(root, 'file');
  await writeFile(file, '');
  const of = (path: string, type: string) =>
    prepared(disk, aPod([{ name: 'v', hostPath: { path, type } }] as Volume[]));
  t.is(await of(file, 'File'), file);
  await t.throwsAsync(of(file, 'Directory'), {
    message: `MountVolume.SetUp failed for volume "v" : hostPath type check failed: ${file} is not a directory`,
  });
  await t.throwsAsync(of(join(root, 'none'), 'Socket'), { message: /is not a socket file$/ });
  t.true((await stat(await of(join(root, 'made'), 'DirectoryOrCreate'))).isDirectory());
  await t.throwsAsync(of('/proc/troupe', ''), {
    message: /hostPath type check failed: cannot create directories in \/proc$/,
  });
});

test('a pod file keeps its inode when rewritten, and reads return its tail', async (t) => {
  const { disk } = await aDisk(t);
  const path = await disk.writeFile('uid-1', 'etc-hosts', 'one', 0o666);
  const { ino } = await stat(path);
  await disk.writeFile('uid-1', 'etc-hosts', 'longer text', 0o666);
  t.is((await stat(path)).ino, ino);
  t.is(await modeOf(path), 0o666);
  t.is(await disk.readFile('uid-1', 'etc-hosts', 4), 'text');
  t.is(await disk.readFile('uid-1', 'absent', 4), '');
  await t.throwsAsync(disk.writeFile('uid-1', '../x', '', 0o600), { instanceOf: VolumeError });
  t.deepEqual(await disk.list(), ['uid-1']);
});

const claimed = [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] as Volume[];

test('a PVC resolves to the path of its volume, and the data outlives the pod', async (t) => {
  const { disk, root } = await aDisk(t);
  const storage = await mkdtemp(join(tmpdir(), 'troupe-storage-'));
  t.teardown(() => rm(storage, { recursive: true }));
  const sources = aSource({ volume: { metadata: { name: 'pv' }, spec: { local: { path: storage } } } });
  await writeFile(join(await prepared(disk, aPod(claimed), sources), 'kept'), 'x');
  // The volume can no longer be looked up, but restarting containers keep the same path.
  t.is(await readFile(join(await prepared(disk, aPod(claimed)), 'kept'), 'utf8'), 'x');
  await disk.remove('uid-1');
  t.deepEqual([await readdir(root), await readdir(storage)], [[], ['kept']]);
});

test('an unbound PVC, a missing local path and an unsupported volume type are reported', async (t) => {
  const { disk } = await aDisk(t);
  const whyNot = async (volume?: object) =>
    (await t.throwsAsync(prepared(disk, aPod(claimed), aSource(volume && { volume })), { instanceOf: VolumeError }))
      .message;
  const metadata = { name: 'pv1' };
  const common = { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' } };
  t.regex(await whyNot(), /^MountVolume\.SetUp failed for volume "v" : persistentvolumeclaim "data" is not bound$/);
  t.regex(
    await whyNot({ metadata, spec: { ...common, local: { path: '/not/there' } } }),
    / : path "\/not\/there" does not exist$/,
  );
  t.regex(
    await whyNot({ metadata, spec: { ...common, rbd: {} } }),
    / : persistentvolume "pv1" is of type rbd, which this node does not support$/,
  );
});

asRoot('a Block PVC resolves symlinks to the device, and rejects a path that is not a block device', async (t) => {
  const { disk, root } = await aDisk(t);
  const [device, link] = [join(root, 'disk'), join(root, 'by-id')];
  execFileSync('mknod', [device, 'b', '7', '250']);
  await symlink(device, link);
  const metadata = { name: 'pv1' };
  const at = (path: string) => aSource({ volume: { metadata, spec: { volumeMode: 'Block', local: { path } } } });
  await t.throwsAsync(prepared(disk, aPod(claimed), at('/etc')), { message: /path "\/etc" is not a block device$/ });
  t.is(await prepared(disk, aPod(claimed), at(link)), device);
});

test('an image volume is unpacked once, without files added by Docker, and removed with its last pod', async (t) => {
  const { disk, root } = await aDisk(t);
  const files = await mkdtemp(join(tmpdir(), 'troupe-image-'));
  t.teardown(() => rm(files, { recursive: true }));
  t.teardown(() => rm(join(root, '../image-volumes'), { recursive: true, force: true }));
  const outside = join(files, '../troupe-outside');
  await mkdir(outside, { recursive: true });
  await writeFile(join(outside, 'hosts'), ''); // The image's /etc links here; cleanup must not delete this file.
  t.teardown(() => rm(outside, { recursive: true }));
  await writeFile(join(files, 'model'), 'weights');
  await writeFile(join(files, '.dockerenv'), '');
  await mkdir(join(files, 'proc'));
  await symlink(outside, join(files, 'etc'));
  let unpacked = 0;
  const image = async () => ({
    id: `sha256:${process.pid}`,
    async unpack(into: (archive: Readable) => Promise<void>) {
      unpacked++;
      await into(spawn('tar', ['-cf', '-', '-C', files, '.']).stdout);
    },
  });
  const pod = aPod([{ name: 'v', image: { reference: 'model:1' } }]);
  const other = { ...pod, metadata: { ...pod.metadata, uid: 'uid-2' } };
  await Promise.all([disk.populateImageVolume(pod, 'v', image), disk.populateImageVolume(other, 'v', image)]);
  const path = await prepared(disk, pod);
  t.deepEqual([await readdir(path), unpacked], [['etc', 'model'], 1]);
  t.deepEqual(await readdir(outside), ['hosts']);
  await t.throwsAsync(disk.subPath(pod, 'v', 'absent'), { message: 'subPath "absent" is not in the image' });
  await disk.remove('uid-1');
  t.is(await readFile(join(root, 'uid-2/volumes/v/model'), 'utf8'), 'weights');
  const folder = await readlink(join(root, 'uid-2/volumes/v'));
  await disk.remove('uid-2');
  t.false(existsSync(folder));
});

test("references cannot multiply an object into huge content, in one volume or across a pod's", async (t) => {
  const { disk } = await aDisk(t);
  const sources = aSource({ configMap: { data: { big: 'x'.repeat(1_000_000) } } });
  const projected = { sources: Array.from({ length: 40 }, () => ({ configMap: { name: 'map' } })) };
  const items = Array.from({ length: 10_000 }, (_, i) => ({ key: 'big', path: `file-${i}` }));
  const pods = [
    aPod([{ name: 'b', configMap: { name: 'map', items } }]),
    aPod(['a', 'b'].map((name) => ({ name, projected }))),
  ];
  const refusal = { message: /^MountVolume.SetUp failed for volume "b" : the files .* would exceed/ };
  for (const pod of pods) {
    await t.throwsAsync(disk.prepare(pod, sources), refusal);
    await t.throwsAsync(disk.refresh(pod, sources), refusal);
  }
});

test('a pod whose files outgrow the limit keeps them, gets an Event, and still has its token renewed', async (t) => {
  const { disk } = await aDisk(t);
  const pod = aPod([
    { name: 'map', projected: { sources: Array.from({ length: 70 }, () => ({ configMap: { name: 'map' } })) } },
    { name: 'v', projected: { sources: [{ serviceAccountToken: { path: 'token' } }] } },
  ]);
  const warnings: string[] = [];
  const sourcesWith = (key: string, token: string): VolumeSources => ({
    ...aSource({ configMap: { data: { key } } }),
    token: async () => ({ token, expiresAtMs: clock.now() - 1 }),
    warn: (reason) => void warnings.push(reason),
  });
  await disk.prepare(pod, sourcesWith('small', 'old'));
  const grown = sourcesWith('x'.repeat(1_000_000), 'new');
  const paths = await disk.prepare(pod, grown);
  await t.throwsAsync(disk.refresh(pod, grown), { message: /would exceed/ });
  t.is(await readFile(join(paths.get('map')!, 'key'), 'utf8'), 'small');
  t.is(await readFile(join(paths.get('v')!, 'token'), 'utf8'), 'new');
  t.deepEqual(warnings, ['FailedMount']);
});

test('among 30,000 mounts, each nested one gets a mount point in the nearest volume above it', (t) => {
  const volumeMounts = [
    ...Array.from({ length: 30_000 }, (_, i) => ({ name: 'outer', mountPath: `/m${i}` })),
    { name: 'leaf', mountPath: '/m1/a/b/c' },
    { name: 'inner', mountPath: '/m1//a/b/' },
    { name: 'leaf', mountPath: '/m1/a/b-c' },
  ];
  t.deepEqual(Object.fromEntries(mountsBelow(aPod([], { containers: [{ name: 'c', volumeMounts }] }))), {
    outer: new Set(['a/b-c', 'a/b']),
    inner: new Set(['c']),
  });
});
