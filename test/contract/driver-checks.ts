/** The runtime's contract, and what only a real CRI runtime can show. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { createStreamPair } from '../../bus/memory-stream.js';
import type { BusyboxOptions } from '../../node-agent/containers/busybox-archive.js';
import type { ContainerSpec, RuntimeEvent, SandboxSpec } from '../../node-agent/containers/container-runtime.js';
import { SANDBOX_IMAGE } from '../../server/node/runtimes/containerd-config.js';
import { aContainer, aSandbox, logText, runtimeContract, type RuntimeStage } from './container-runtime.js';
import { checkStalledPull, type ImageStage, imageStoreChecks, STALL_TITLE } from './image-store.js';
import { readAll } from './read-all.js';
import { startImageRegistry } from '../harness/servers/start-image-registry.js';

export interface CriStage extends RuntimeStage, ImageStage {
  readonly directory: string;
  containerdPid(): number;
  importImage(name: string, content?: BusyboxOptions, config?: object): Promise<void>;
}

export const script = (text: string) => ({ command: ['sh', '-c', text] });
export const RUNS = 'trap "exit 0" TERM; echo one; echo two; while :; do sleep 1000 & wait; done';
export const REGISTRY_PORT = 5_000;
const EXEC_MS = 20_000;
const STREAMS = { stdin: true, stdout: true, stderr: true, tty: false };
const { security: DEFAULTS } = aContainer({ namespace: '', name: '', uid: '' }, '');

async function started(stage: CriStage, container: Partial<ContainerSpec> = {}, overrides: Partial<SandboxSpec> = {}) {
  const { runtime } = stage;
  const pod = stage.newPod();
  const sandbox = await runtime.createSandbox(aSandbox(pod, overrides));
  const add = async (more: Partial<ContainerSpec>) => {
    const id = await runtime.createContainer(sandbox.id, aContainer(pod, stage.image, { ...script(RUNS), ...more }));
    await runtime.startContainer(id);
    return id;
  };
  const id = await add(container);
  const sh = async (text: string, target = id) => (await runtime.execSync(target, ['sh', '-c', text], EXEC_MS)).output;
  return { pod, sandbox, id, add, sh };
}

async function withRegistry(work: () => Promise<void>): Promise<void> {
  const registry = await startImageRegistry(REGISTRY_PORT, ['shop:secret']);
  try {
    await work();
  } finally {
    await registry.stop();
  }
}

const criChecks: Readonly<Record<string, (stage: CriStage) => Promise<void>>> = {
  'by default a container has a seccomp filter, masked paths and no more capabilities than in Docker': async (
    stage,
  ) => {
    const { sh, add } = await started(stage);
    const facts = 'grep -E "^(Seccomp|CapBnd):" /proc/self/status; cut -d" " -f2,4 /proc/mounts | cut -d, -f1';
    const confined = await sh(facts);
    assert.match(confined, /^CapBnd:\t00000000a80425fb\nSeccomp:\t2\n/);
    for (const file of ['/proc/kcore', '/proc/keys', '/proc/timer_list', '/proc/acpi', '/sys/firmware'].filter(
      existsSync,
    ))
      assert.match(confined, new RegExp(`^${file} `, 'm'));
    assert.match(confined, /^\/proc\/sys ro$/m);
    assert.match(await sh('unshare -U true 2>&1'), /Operation not permitted/);
    const security = {
      ...DEFAULTS,
      seccomp: 'unconfined',
      maskedPathsDefault: false,
      capabilitiesDrop: ['CAP_NET_RAW'],
    } as const;
    const open = await sh(facts, await add({ name: 'open', security }));
    assert.match(open, /^CapBnd:\t00000000a80405fb\nSeccomp:\t0\n/);
    assert.doesNotMatch(open, /^\/proc\//m);
  },

  'users and groups are applied by number and by name, and an OOM kill is reported': async (stage) => {
    const security = {
      ...DEFAULTS,
      user: '1000:1001',
      groups: [2002],
      readOnlyRootFilesystem: true,
      noNewPrivileges: true,
    };
    const { sh, add } = await started(stage, { security });
    assert.equal(
      await sh('id -u; id -G; touch /x 2>&1; grep NoNewPrivs /proc/self/status'),
      '1000\n1001 2002\ntouch: /x: Read-only file system\nNoNewPrivs:\t1\n',
    );
    assert.equal(
      await sh('id -u; id -g', await add({ name: 'named', security: { ...DEFAULTS, user: 'root:nogroup' } })),
      '0\n65534\n',
    );
    const resources = { cpuShares: 2, oomScoreAdj: 1000, memoryBytes: 24 * 1024 ** 2 };
    const greedy = await add({ name: 'greedy', resources, ...script('sleep 1; exec tail /dev/zero') });
    await stage.until(async () => (await stage.runtime.container(greedy))?.oomKilled === true);
  },

  'a port is forwarded to the pod or to its loopback address, and a closed one is reported': async (stage) => {
    const serve =
      'echo page > /tmp/index.html; httpd -p 80 -h /tmp; httpd -p 127.0.0.1:81 -h /tmp; echo $(hostname); sleep 1000';
    const { sandbox, id } = await started(stage, script(serve));
    await stage.until(async () => (await logText(stage.runtime, id)) === 'web-0\n');
    for (const port of [80, 81]) {
      const [ours, theirs] = createStreamPair();
      const answer = readAll(theirs);
      await theirs.write(1, Buffer.from('GET / HTTP/1.0\r\n\r\n'));
      await stage.runtime.portForward(sandbox.id, port, ours);
      ours.close();
      assert.match((await answer).get(1) ?? '', /\r\n\r\npage\n$/);
    }
    await assert.rejects(
      stage.runtime.portForward(sandbox.id, 82, createStreamPair()[0]),
      /failed to connect to localhost:82 .*refused/,
    );
  },

  'exec and attach forward stdin until its end, a terminal gets its size, and a slow command is killed': async (
    stage,
  ) => {
    const { runtime } = stage;
    const { id, sh } = await started(stage, { ...script('cat; echo over'), stdin: true, stdinOnce: true });
    const talk = async (
      call: (stream: Parameters<typeof readAll>[0]) => Promise<unknown>,
      ...frames: [number, string][]
    ) => {
      const [ours, theirs] = createStreamPair();
      const [output, result] = [readAll(theirs), call(ours)];
      for (const [channel, text] of frames)
        await (text ? theirs.write(channel, Buffer.from(text)) : theirs.end(channel));
      const value = await result.finally(() => ours.close());
      return [value, (await output).get(1), (await output).get(2)] as const;
    };
    const large = 'x'.repeat(3_000_000);
    const copy = { ...STREAMS, ...script('cat; echo error >&2; exit 7') };
    assert.deepEqual(await talk((stream) => runtime.exec(id, copy, stream), [0, large], [0, '']), [
      7,
      large,
      'error\n',
    ]);
    const sized = { ...STREAMS, tty: true, ...script('until stty size 2>&1 | grep "17 91"; do sleep 0.1; done') };
    assert.deepEqual(await talk((stream) => runtime.exec(id, sized, stream), [4, '{"Width":91,"Height":17}']), [
      0,
      '17 91\r\n',
      undefined,
    ]);
    await assert.rejects(
      talk((stream) => runtime.exec(id, { ...STREAMS, command: ['absent'] }, stream)),
      /executable file not found/,
    );
    await assert.rejects(runtime.execSync(id, ['absent'], EXEC_MS), { kind: 'start-failed' });
    await assert.rejects(runtime.execSync(id, ['sleep', '77'], 1_000), { message: 'command ["sleep" "77"] timed out' });
    await stage.until(async () => !(await sh('ps')).includes('sleep 77'));
    assert.equal((await sh('head -c 6000000 /dev/zero')).length, 16_384);
    const [, heard] = await talk((stream) => runtime.attach(id, STREAMS, stream), [0, 'attached\n'], [0, '']);
    await stage.until(async () => (await runtime.container(id))?.state === 'exited');
    // With stdinOnce, containerd may detach before the last output.
    assert.ok('attached\nover\n'.startsWith(heard ?? ''));
    assert.equal(await logText(runtime, id), 'attached\nover\n');
    await assert.rejects(runtime.attach(id, STREAMS, createStreamPair()[0]), /has exited$/);
  },

  'a followed log has every line once across a rotation, and its files go with the container': async (stage) => {
    const { runtime } = stage;
    const long = 'head -c 40000 /dev/zero | tr "\\0" x; echo';
    const flood = 'yes $(head -c 999 /dev/zero | tr "\\0" y) | head -n 11000';
    const { id, sh } = await started(
      stage,
      script(`${flood}; ${long}; echo last; until [ -e /go ]; do sleep 0.1; done; echo later; printf error >&2`),
    );
    const file = runtime.logFile!(id)!.path;
    await stage.until(async () => (await logText(runtime, id, { tailLines: 1 })) === 'last\n');
    const followed = logText(runtime, id, { follow: true, stream: 'Stdout' });
    await stage.until(() => existsSync(`${file}.1`) && existsSync(file));
    assert.equal(await logText(runtime, id, { tailLines: 2 }), `${'x'.repeat(40_000)}\nlast\n`);
    await sh('touch /go').catch(() => {}); // The container may exit first.
    assert.equal((await followed).length, 11_000_000 + 40_001 + 'last\nlater\n'.length);
    assert.equal(await logText(runtime, id, { stream: 'Stderr', tailLines: 1 }), 'error');
    await runtime.removeContainer(id);
    assert.deepEqual(readdirSync(path.dirname(file)), []);
  },

  'failures report their cause, and a sandbox that fails leaves no interface': async (stage) => {
    const { runtime } = stage;
    const { add } = await started(stage);
    await assert.rejects(add({ name: 'executable', command: ['/nonexistent'] }), {
      kind: 'start-failed',
      message: /no such file/,
    });
    await assert.rejects(add({ name: 'image', image: 'troupe/absent:1' }), { kind: 'image-not-found' });
    const mounts = [{ hostPath: '/absent', containerPath: '/data', readOnly: false }];
    await assert.rejects(add({ name: 'mount', mounts }), /bind source path does not exist/);
    await assert.rejects(add({ name: 'device', cdiDevices: ['example.com/gpu=0'] }), /CDI devices/);
    const interfaces = readFileSync('/proc/net/route', 'utf8');
    const create = (overrides: Partial<SandboxSpec>) => runtime.createSandbox(aSandbox(stage.newPod(), overrides));
    await assert.rejects(create({ sysctls: { 'net.ipv4.no_such_setting': '1' } }), /no_such_setting/);
    await assert.rejects(create({ runtimeHandler: 'absent' }), /no runtime for "absent" is configured/);
    assert.equal(readFileSync('/proc/net/route', 'utf8'), interfaces);
  },

  'a pod gets its own users and only the given groups, or is refused if the runtime cannot do that': async (stage) => {
    const { handlers, hasSupplementalGroupsPolicy } = await stage.runtime.info();
    const volume = path.join(stage.directory, 'volume');
    mkdirSync(volume, { recursive: true });
    const mapped = () =>
      started(stage, { mounts: [{ hostPath: volume, containerPath: '/data', readOnly: false }] }, { ownUsers: true });
    if (handlers?.[0]?.hasUserNamespaces) {
      const [first, second] = [await mapped(), await mapped()];
      const map = await first.sh('touch /data/file; cat /proc/self/uid_map');
      assert.match(map, /^ +0 +\d{10} +65536\n$/);
      assert.notEqual(await second.sh('cat /proc/self/uid_map'), map);
      assert.equal(statSync(path.join(volume, 'file')).uid, 0);
    } else await assert.rejects(mapped(), /runtime does not support user namespaces/);
    await stage.importImage('troupe/groups:1', { files: { '/etc/group': { content: 'staff:x:50:nobody\n' } } });
    const security = { ...DEFAULTS, user: '65534:7', groups: [9] };
    const { sh, add } = await started(stage, { image: 'troupe/groups:1', security });
    assert.equal(await sh('id -G'), '7 9 50\n');
    const strict = add({
      name: 'strict',
      image: 'troupe/groups:1',
      security: { ...security, hasOnlyGivenGroups: true },
    });
    if (hasSupplementalGroupsPolicy) assert.equal(await sh('id -G', await strict), '7 9\n');
    else await assert.rejects(strict, /does not support supplementalGroupsPolicy/);
  },

  "an image's configuration and files can be read, and it is removed only when no container uses it": async (stage) => {
    const { runtime } = stage;
    const config = { User: '5:6', Volumes: { '/data': {} }, Healthcheck: { Test: ['CMD', 'true'] } };
    await stage.importImage('troupe/files:1', { files: { '/data/seed': { content: 'seed' } } }, config);
    await assert.rejects(stage.importImage(''), /the archive names no image/);
    const { id: image, user, volumes, healthcheck } = (await runtime.image('troupe/files:1'))!;
    assert.deepEqual([user, volumes, healthcheck?.command], ['5:6', ['/data'], ['true']]);
    let names = '';
    const list = async (archive: NodeJS.ReadableStream) =>
      void (names = execFileSync('tar', ['-t'], { input: await buffer(archive) }).toString());
    await runtime.readImageDirectory(image, '/data', 'reader', list);
    assert.equal(names, './\n./seed\n');
    await runtime.unpackImage(image, list);
    assert.match(names, /^\.\/bin\/busybox$/m);
    assert.doesNotMatch(readFileSync('/proc/mounts', 'utf8'), /cri\/images/);
    const { id } = await started(stage, { image });
    await assert.rejects(runtime.removeImage('troupe/files:1'), { kind: 'invalid' });
    await runtime.removeContainer(id);
    await runtime.removeImage('troupe/files:1');
    assert.equal(await runtime.image('troupe/files:1'), undefined);
  },

  "a stop signal replaces the image's, and a container that ignores it is killed": async (stage) => {
    const { runtime } = stage;
    const traps = (onSignal: string) => ({
      ...script(`trap "exit 15" TERM; trap "${onSignal}" USR1; echo ready; while :; do sleep 1000 & wait; done`),
      stopSignal: 'SIGUSR1',
    });
    const { id, add } = await started(stage, traps('exit 10'));
    const stop = async (target: string, graceSeconds: number) => {
      await stage.until(async () => (await logText(runtime, target)).startsWith('ready'));
      await runtime.stopContainer(target, graceSeconds);
      return (await runtime.container(target))?.exitCode;
    };
    assert.deepEqual([await stop(id, 600), await stop(id, 600)], [10, 10]);
    assert.equal(await stop(await add({ name: 'deaf', ...traps(':') }), 1), 137);
  },

  'a label may be longer than containerd allows': async (stage) => {
    const labels = { 'a/b': 'x'.repeat(10_000) };
    const { id, sandbox } = await started(stage, { labels }, { labels });
    assert.deepEqual(
      [sandbox.labels['a/b'], (await stage.runtime.container(id))?.labels['a/b']],
      [labels['a/b'], labels['a/b']],
    );
  },

  'statistics are reported while a container runs, and its use of the disk also afterwards': async (stage) => {
    const { runtime } = stage;
    const { id } = await started(stage);
    await stage.until(
      async () =>
        ((await runtime.stats!(id))?.usage.workingSetBytes ?? 0) > 0 && (await logText(runtime, id)).includes('two'),
    );
    await runtime.stopContainer(id, 0);
    assert.equal(await runtime.stats!(id), undefined);
    assert.ok((await runtime.written!(id))!.logBytes > 0);
  },

  'a sandbox image that was deleted is built again': async (stage) => {
    await stage.runtime.removeImage(SANDBOX_IMAGE);
    assert.equal(await stage.runtime.image(SANDBOX_IMAGE), undefined);
    assert.equal((await stage.runtime.createSandbox(aSandbox(stage.newPod()))).running, true);
  },

  'an image is pulled with a login, also through a mirror': async ({ runtime }) => {
    const login = { username: 'shop', password: 'secret' };
    mkdirSync('/etc/containerd/certs.d/localhost:1', { recursive: true });
    writeFileSync(
      '/etc/containerd/certs.d/localhost:1/hosts.toml',
      '[host."http://127.0.0.1:5000"]\ncapabilities = ["pull", "resolve"]\n',
    );
    await withRegistry(async () => {
      await assert.rejects(runtime.pullImage('127.0.0.1:5000/shop-1:1', undefined), {
        kind: /^(unauthorized|image-not-found)$/,
      });
      await assert.rejects(runtime.pullImage('127.0.0.1:5000/absent:1', login), { kind: 'image-not-found' });
      assert.match((await runtime.pullImage('127.0.0.1:5000/shop-1:1', login)).repoDigests[0] ?? '', /shop-1@sha256:/);
      assert.ok((await runtime.pullImage('localhost:1/shop-2:1', login)).sizeBytes > 2_000_000);
    });
  },

  ...imageStoreChecks,

  [`on containerd 1.6, ${STALL_TITLE}`]: async (stage) => {
    if ((await stage.runtime.info()).version.startsWith('1.6.')) await checkStalledPull(stage);
  },

  'containerd is restarted after it was killed, its containers keep running, and later exits are reported': async (
    stage,
  ) => {
    const { runtime } = stage;
    const { id, sandbox, sh } = await started(stage);
    const events: RuntimeEvent[] = [];
    let resyncs = 0;
    const watch = runtime.watch(
      (event) => events.push(event),
      () => resyncs++,
    );
    await runtime.list();
    process.kill(stage.containerdPid(), 'SIGKILL');
    await stage.until(() => resyncs > 0);
    assert.equal(await sh('echo alive'), 'alive\n');
    assert.deepEqual([events, (await runtime.sandbox(sandbox.id))?.ips], [[], sandbox.ips]);
    await sh('kill 1').catch(() => {}); // The container may exit first.
    await stage.until(() => events.some((event) => event.kind === 'exited' && event.id === id));
    watch.close();
  },
};

export const driverChecks = { ...runtimeContract, ...criChecks };
