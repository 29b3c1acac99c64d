import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type Docker from 'dockerode';
import type {
  ContainerSpec,
  PodIdentity,
  RuntimeError,
  SandboxSpec,
} from '../../node-agent/containers/container-runtime.js';
import { DockerRuntime } from '../../node-agent/containers/docker-runtime.js';
import { PodAddresses } from '../../node-agent/network/pod-addresses.js';
import { PodLinks } from '../../node-agent/network/pod-links.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { parseIpRange } from '../../schemas/go/ip-address.js';
import { waitFor } from '../harness/deadlines.js';
import { ensureTestImage, findDocker, TEST_IMAGE } from '../harness/cluster/images.js';
import { aContainer, aSandbox, logText, type RuntimeStage, runtimeContract } from './container-runtime.js';
import { createStreamPair } from '../../bus/memory-stream.js';
import { performRootTask } from '../../node-agent/root-work/root-tasks.js';
import { skipIf } from '../harness/skip-if.js';
import { readAll } from './read-all.js';

const found = await findDocker();
const withDocker = skipIf(found.docker ? undefined : found.why, test.serial);
const docker = found.docker as Docker;
const clock = new SystemClock();
const clusterId = `test-${randomUUID()}`;
const newRuntime = () =>
  new DockerRuntime({ asRoot: performRootTask, docker, nodeName: 'test', clusterId, clock, logger: silentLogger });
// Without an engine, no test uses it.
const runtime = (found.docker && newRuntime()) as DockerRuntime;

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

const newPod = (): PodIdentity => ({ namespace: 'default', name: 'web-0', uid: randomUUID() });
const script = (text: string) => ({ command: ['sh', '-c', text] });
const RUNS = 'trap "exit 0" TERM; echo one; echo two; while :; do sleep 0.1; done';

const stage: RuntimeStage = {
  runtime,
  image: TEST_IMAGE,
  missingImage: 'localhost:1/nowhere/missing:1',
  behave: (spec, behaviour) => ({ ...spec, ...script(behaviour === 'runs' ? RUNS : `exit ${behaviour.exits}`) }),
  newPod,
  restarted: newRuntime,
  until: waitFor,
};

async function started(sandbox: Partial<SandboxSpec>, ...containers: Partial<ContainerSpec>[]) {
  const pod = newPod();
  const { id: sandboxId, ips } = await runtime.createSandbox(aSandbox(pod, sandbox));
  const ids: string[] = [];
  for (const [index, overrides] of containers.entries()) {
    const id = await runtime.createContainer(
      sandboxId,
      aContainer(pod, TEST_IMAGE, { name: `c${index}`, ...overrides }),
    );
    await runtime.startContainer(id);
    ids.push(id);
  }
  return { pod, sandboxId, ip: ips[0] ?? '', ids, id: ids[0] ?? '' };
}

test.before(async () => {
  if (found.docker) await ensureTestImage(found.docker);
});
test.after.always(async (t) => {
  if (!found.docker) return;
  await runtime.removeAll();
  const label = [`io.troupe.cluster=${clusterId}`];
  t.deepEqual(await docker.listContainers({ all: true, filters: { label } }), []);
  await runtime.close();
});

for (const [promise, check] of Object.entries(runtimeContract)) {
  withDocker(`docker: ${promise}`, async (t) => {
    await check(stage);
    t.pass();
  });
}

withDocker('a pod has its hostname, its own loopback, a shared PID namespace on request, and host ports', async (t) => {
  const probe = createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => probe.once('listening', resolve));
  const hostPort = (probe.address() as AddressInfo).port;
  await new Promise((resolve) => probe.close(resolve));
  const ports = [{ hostIP: '127.0.0.1', hostPort, containerPort: 80, protocol: 'TCP' as const }];
  const serve = (address: string, text: string) => `echo ${text} >/tmp/index.html; httpd -f -p ${address} -h /tmp`;
  const { sandboxId, ids } = await started(
    { shareProcessNamespace: true, ports },
    script(`echo $(hostname) $HOSTNAME; ps; ${serve('80', 'outside')}`),
    script(serve('127.0.0.1:81', 'loopback')),
  );
  const [first = '', second = ''] = ids;
  await waitFor(async () => (await logText(runtime, first)).includes('/pause'));
  t.regex(await logText(runtime, first), /^web-0 web-0\n/);
  t.regex((await runtime.execSync(second, ['ps'], 5_000)).output, /1 .*\/pause/);
  await waitFor(async () =>
    /(?=[^]*:80 )(?=[^]*:81 )/.test((await runtime.execSync(second, ['netstat', '-ltn'], 5_000)).output),
  );
  for (const [port, text] of [
    [80, 'outside\n'],
    [81, 'loopback\n'],
  ] as const) {
    const [ours, theirs] = createStreamPair();
    const answer = readAll(theirs);
    await theirs.write(1, Buffer.from('GET / HTTP/1.0\r\n\r\n'));
    await runtime.portForward(sandboxId, port, ours);
    ours.close();
    t.true((await answer).get(1)?.endsWith(`\r\n\r\n${text}`));
  }
  const refused = await runtime.portForward(sandboxId, 82, createStreamPair()[0]).catch((error: RuntimeError) => error);
  t.regex((refused as RuntimeError).message, /^failed to connect to localhost:82 inside namespace: .*ECONNREFUSED/);
  const inspected = await docker.getContainer(sandboxId).inspect();
  t.is(inspected.NetworkSettings.Ports['80/tcp']?.[0]?.HostPort, String(hostPort));
});

withDocker('a tail that is too large to hold has exactly the last lines', async (t) => {
  const { id } = await started({}, script('seq 30000; exit 0'));
  await waitFor(async () => (await logText(runtime, id, { tailLines: 1 })) === '30000\n');
  const lines = Array.from({ length: 30_000 }, (_, i) => `${i + 1}\n`);
  for (const options of [{ tailLines: 12_000 }, { tailLines: 12_000, follow: true }, { tailLines: 1_000_000 }])
    t.true((await logText(runtime, id, options)) === lines.slice(-options.tailLines).join(''), JSON.stringify(options));
});

withDocker('tailLines counts a 40 kB line as one, and following a log neither drops nor repeats lines', async (t) => {
  const whenTold = 'while [ ! -e /go ]; do sleep 0.1; done';
  const long = `i=0; while [ $i -lt 4000 ]; do printf 0123456789; i=$((i+1)); done; echo`;
  const { id } = await started(
    {},
    script(`echo first; ${long}; echo last; ${whenTold}; echo later; sleep 0.3; echo error >&2; exit 0`),
  );
  await waitFor(async () => (await logText(runtime, id)).includes('last'));
  const tail = await logText(runtime, id, { tailLines: 2 });
  t.is(tail.length, 40_001 + 'last\n'.length);
  const [ours, theirs] = createStreamPair();
  let followed = '';
  const end = (async () => {
    for await (const { data } of theirs.frames) {
      followed += Buffer.from(data).toString();
      if (followed === 'last\n') await runtime.execSync(id, ['touch', '/go'], 20_000);
    }
  })();
  await runtime.logs(id, { follow: true, previous: false, timestamps: false, tailLines: 1 }, ours);
  ours.close();
  await end;
  t.is(followed, 'last\nlater\nerror\n');
  t.is(await logText(runtime, id, { stream: 'Stderr' }), 'error\n');
});

withDocker(
  'exec and attach forward stdin until EOF, a TTY gets its size, and a timed-out exec is killed',
  async (t) => {
    const { id } = await started({}, { ...script('cat; echo over'), stdin: true, stdinOnce: true });
    const [ours, theirs] = createStreamPair();
    const output = readAll(theirs);
    const code = runtime.exec(
      id,
      { ...script('cat; stty -a 2>/dev/null; exit 7'), stdin: true, stdout: true, stderr: true, tty: false },
      ours,
    );
    await theirs.write(0, Buffer.from('in and out\n'));
    theirs.end(0);
    t.is(await code, 7);
    ours.close();
    t.is((await output).get(1), 'in and out\n');

    const [terminal, user] = createStreamPair();
    const screen = readAll(user);
    const tty = runtime.exec(
      id,
      { ...script('read line; stty size'), stdin: true, stdout: true, stderr: false, tty: true },
      terminal,
    );
    await user.write(4, Buffer.from('{"Width":91,"Height":17}'));
    await user.write(0, Buffer.from('x\n'));
    t.is(await tty, 0);
    terminal.close();
    t.regex((await screen).get(1) ?? '', /17 91/);

    await t.throwsAsync(runtime.execSync(id, ['sleep', '77'], 1_000), { message: 'command ["sleep" "77"] timed out' });
    t.false((await runtime.execSync(id, ['ps'], 5_000)).output.includes('sleep 77'));

    const [attached, client] = createStreamPair();
    const heard = readAll(client);
    const end = runtime.attach(id, { stdin: true, stdout: true, stderr: true, tty: false }, attached);
    await client.write(0, Buffer.from('attached\n'));
    client.end(0);
    await end;
    attached.close();
    t.is((await heard).get(1), 'attached\nover\n');
  },
);

withDocker('attaching to a container that has just exited fails instead of hanging', async (t) => {
  const { id } = await started({}, { ...script('echo over'), stdin: true, stdinOnce: true });
  await waitFor(async () => (await docker.getContainer(id).inspect()).State.Status === 'exited');
  const [attached] = createStreamPair();
  const end = runtime.attach(id, { stdin: true, stdout: true, stderr: true, tty: false }, attached);
  const late = pause(10_000).then(() => Promise.reject(new Error('it still waits')));
  await t.throwsAsync(Promise.race([end, late]), { message: /^container .* has exited$/ });
});

withDocker('user, groups, read-only root and memory limit are applied, and an OOM kill is reported', async (t) => {
  const base = aContainer(newPod(), TEST_IMAGE);
  const security = {
    ...base.security,
    user: '1000:1001',
    groups: [2002],
    readOnlyRootFilesystem: true,
    noNewPrivileges: true,
    capabilitiesDrop: ['ALL'],
  };
  const { ids } = await started(
    {},
    { ...script('id -u; id -g; id -G; touch /x 2>&1; grep -E "NoNewPrivs|CapBnd" /proc/self/status'), security },
    {
      // Sleeps first, because an OOM event is lost if containerd is not listening yet, and Docker then omits
      // OOMKilled.
      ...script('sleep 1; tail /dev/zero'),
      resources: {
        cpuShares: 2,
        oomScoreAdj: 1000,
        memoryBytes: 16 * 1024 * 1024,
        pidsLimit: 20,
        cpuQuotaMicros: 50_000,
      },
    },
  );
  const [limited = '', greedy = ''] = ids;
  await waitFor(async () => (await runtime.container(limited))?.state === 'exited');
  // Docker may write the last line, and report the OOM kill, shortly after the exit.
  await waitFor(async () => (await logText(runtime, limited)).includes('NoNewPrivs'));
  const log = await logText(runtime, limited);
  t.regex(log, /^1000\n1001\n1001 2002\ntouch: \/x: Read-only file system\nCapBnd:\t0+\nNoNewPrivs:\t1\n$/);
  await waitFor(async () => (await runtime.container(greedy))?.oomKilled === true);
  const killed = await runtime.container(greedy);
  t.deepEqual([killed?.oomKilled, killed?.exitCode, killed?.signal], [true, 137, 9]);
});

withDocker(
  'start failures report their cause: a missing executable, image or mount source, or a bad host IP',
  async (t) => {
    const directory = await mkdtemp(join(tmpdir(), 'troupe-docker-'));
    const { sandboxId, pod } = await started({});
    const create = (name: string, overrides: Partial<ContainerSpec>) =>
      runtime.createContainer(sandboxId, aContainer(pod, TEST_IMAGE, { name, ...overrides }));
    const id = await create('executable', { command: ['/nonexistent'] });
    await t.throwsAsync(runtime.startContainer(id), { message: /exec: "\/nonexistent": .*no such file or directory/ });
    const state = await runtime.container(id);
    t.is(state?.state, 'created');
    t.regex(state?.error ?? '', /no such file or directory/);
    const noImage = await t.throwsAsync<RuntimeError>(create('image', { image: 'troupe/absent:1' }));
    t.is(noImage?.kind, 'image-not-found');
    const mounts = [{ hostPath: join(directory, 'absent'), containerPath: '/data', readOnly: false }];
    // Podman creates a missing source, as containerd does.
    if ((await runtime.info()).name === 'docker')
      await t.throwsAsync(create('mount', { mounts }), { message: /bind source path does not exist/ });
    const busy = await t.throwsAsync<RuntimeError>(
      runtime.createSandbox(
        aSandbox(newPod(), { ports: [{ hostIP: '192.0.2.1', hostPort: 80, containerPort: 80, protocol: 'TCP' }] }),
      ),
    );
    t.is(busy?.kind, 'start-failed');
    await rm(directory, { recursive: true });
  },
);

/** A proxy for the engine's socket that can be taken down. */
async function aCut(path: string) {
  const sockets = new Set<Socket>();
  const server = createServer((client) => {
    const engine = connect((process.env['DOCKER_HOST'] ?? '/var/run/docker.sock').replace('unix://', ''));
    for (const [from, to] of [
      [client, engine],
      [engine, client],
    ] as const) {
      sockets.add(from);
      from.pipe(to);
      from.on('error', () => to.destroy()).on('close', () => sockets.delete(from));
    }
  });
  const listen = () => new Promise<void>((resolve) => server.listen(path, resolve));
  const cut = async () => {
    const closed = new Promise((resolve) => server.close(resolve));
    for (const socket of sockets) socket.destroy();
    await closed;
  };
  await listen();
  return { listen, cut };
}

withDocker('a Docker outage is not reported as an exit, and exits during it are reported afterwards', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'troupe-docker-'));
  const socketPath = join(directory, 'docker.sock');
  const line = await aCut(socketPath);
  const distant = new DockerRuntime({
    asRoot: performRootTask,
    docker: { socketPath },
    nodeName: 'test',
    clusterId,
    clock,
    logger: silentLogger,
  });
  const { id } = await started({}, script(RUNS));
  const told: string[] = [];
  let resyncs = 0;
  const watch = distant.watch(
    // Containers of other tests start and exit in the meantime.
    (event) => event.id === id && told.push(`${event.kind} ${event.id}`),
    () => resyncs++,
  );
  await distant.list();
  await pause(300);
  await line.cut();
  const away = await t.throwsAsync<RuntimeError>(distant.list());
  t.is(away?.kind, 'unavailable');
  await docker.getContainer(id).kill();
  // Docker may have reported the start late.
  t.deepEqual([told.filter((line) => line !== `started ${id}`), resyncs], [[], 0]);
  await line.listen();
  await waitFor(() => told.includes(`exited ${id}`));
  t.is(resyncs, 1);
  watch.close();
  await distant.close();
  await line.cut();
  await rm(directory, { recursive: true });
});

withDocker('a repeated list sees new exits, and reconnects only sandboxes that lost their network link', async (t) => {
  const rejoined: string[] = [];
  let isWhole = true;
  const nothing = () => {};
  const interfaces = {
    allocate: () => '10.9.0.2',
    releaseAddress: nothing,
    hold: nothing,
    release: nothing,
    join: async () => {},
    rejoin: async (_pid: number, address: string) => void rejoined.push(address),
    checkConnected: async () => () => isWhole,
  };
  const own = new DockerRuntime({
    asRoot: performRootTask,
    docker,
    nodeName: 'lists',
    clusterId,
    clock,
    logger: silentLogger,
    interfaces,
  });
  t.teardown(() => own.removeAll());
  const pod = newPod();
  const sandbox = await own.createSandbox(aSandbox(pod));
  const id = await own.createContainer(sandbox.id, stage.behave(aContainer(pod, TEST_IMAGE), 'runs'));
  await own.startContainer(id);
  const listed = async () => {
    const { sandboxes, containers } = await own.list();
    return [sandboxes[0]?.running, containers[0]?.state, rejoined.length];
  };
  t.deepEqual(await listed(), [true, 'running', 1]);
  t.deepEqual(await listed(), [true, 'running', 1]);
  isWhole = false;
  t.deepEqual(await listed(), [true, 'running', 2]);
  isWhole = true;
  for (const one of [id, sandbox.id]) await docker.getContainer(one).kill();
  await waitFor(async () => (await listed()).join() === 'false,exited,2');
});

/** Its range has a single pod IP. It creates no network interfaces on the host. */
function runtimeWithOneAddress(nodeName: string): DockerRuntime {
  const addresses = new PodAddresses(parseIpRange('10.9.0.0/30')!);
  const links = new PodLinks({ addresses, gateway: '10.9.0.1', mark: 'nothing', clock });
  const interfaces = Object.assign(links, { join: async () => {}, rejoin: async () => {} });
  return new DockerRuntime({
    asRoot: performRootTask,
    docker,
    nodeName,
    clusterId,
    clock,
    logger: silentLogger,
    interfaces,
  });
}

withDocker(
  "a stopped sandbox's IP is reusable, also after an agent restart, and creation fails without a free IP",
  async (t) => {
    const first = runtimeWithOneAddress('addresses');
    t.teardown(() => first.removeAll());
    const isRefused = (by: DockerRuntime) =>
      t.throwsAsync(by.createSandbox(aSandbox(newPod())), {
        message: /no IP address is available in .* 10\.9\.0\.0\/30/,
      });
    const ended = await first.createSandbox(aSandbox(newPod()));
    await isRefused(first);
    await first.stopSandbox(ended.id);
    await first.list();
    const second = await first.createSandbox(aSandbox(newPod()));
    t.deepEqual([ended.ips, second.ips], [['10.9.0.2'], ['10.9.0.2']]);
    await first.removeSandbox(ended.id);
    await isRefused(first);
    await first.stopSandbox(second.id);
    const next = runtimeWithOneAddress('addresses');
    await next.list();
    t.deepEqual((await next.createSandbox(aSandbox(newPod()))).ips, ['10.9.0.2']);
  },
);

withDocker('a sandbox that fails to start releases its IP', async (t) => {
  const own = runtimeWithOneAddress('failures');
  t.teardown(() => own.removeAll());
  const sysctls = { 'net.ipv4.no_such_setting': '1' };
  await t.throwsAsync(own.createSandbox(aSandbox(newPod(), { sysctls })), { message: /no_such_setting/ });
  t.deepEqual((await own.createSandbox(aSandbox(newPod()))).ips, ['10.9.0.2']);
});
