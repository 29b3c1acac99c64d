import test from 'ava';
import type { ClusterFacts } from '../../../../compose/convert/conversion.js';
import { buildImages, pushImages, type BuildOptions } from '../../../../compose/deploy/build-images.js';
import type { Docker, DockerCall, LocalImage } from '../../../../compose/deploy/docker-command.js';
import { findBuilder } from '../../../../compose/deploy/find-builder.js';
import { refreshImages } from '../../../../compose/deploy/refresh-images.js';
import { findLocalNode } from '../../../../compose/deploy/survey.js';
import { loadProject } from '../../../../compose/load/load-project.js';
import type { Node, Pod } from '../../../../schemas/meta/object.js';
import { labelsOfStack } from '../../../../schemas/stacks/stack-labels.js';
import { optionsOf, portsOf } from '../../../reference/compose/own-case.js';

const BUILT: LocalImage = { id: 'sha256:0123456789abcdef', repoDigests: [] };
const LOCAL: ClusterFacts = { nodeCount: 1, localNode: 'here' };
const REMOTE: ClusterFacts = { nodeCount: 3 };

function load(file: object, environment = {}) {
  const own = { tree: { 'compose.yaml': JSON.stringify(file) }, environment };
  return loadProject(optionsOf(own), portsOf(own));
}

/** A Docker that has `images`, and on which every command succeeds unless it is `failing`. */
function portsWith(images: (name: string) => LocalImage | undefined = () => BUILT, failing?: string) {
  const calls: DockerCall[] = [];
  const warnings: string[] = [];
  const docker: Docker = {
    run: async (call) => calls.push(call) > 0 && call.args[0] !== failing,
    read: async () => '',
    inspect: async (name) => images(name),
  };
  return { docker, reporter: { progress() {}, warn: (line: string) => void warnings.push(line) }, calls, warnings };
}

async function build(
  services: object,
  cluster: ClusterFacts,
  options: Partial<BuildOptions> = {},
  ports = portsWith(),
) {
  const all = { build: true, push: false, dryRun: false, ...options };
  return Object.fromEntries(await buildImages(await load({ services }), cluster, all, ports));
}

test('values from the file become neither flags nor variables of docker', async (t) => {
  const args = { A: '`id`; "x" --push', '--output': '/etc' };
  const file = {
    services: { web: { build: { context: '.', target: '--push', args, secrets: ['key'] } } },
    secrets: { key: { environment: 'LD_PRELOAD' } },
  };
  const ports = portsWith();
  await buildImages(
    await load(file, { LD_PRELOAD: 'x.so' }),
    LOCAL,
    { build: true, push: false, dryRun: false },
    ports,
  );
  t.deepEqual(ports.calls[0]!.args.toSorted(), [
    '--',
    '--build-arg=--output=/etc',
    '--build-arg=A=`id`; "x" --push',
    '--file=/tests/shop/Dockerfile',
    '--secret=id=key,env=TROUPE_BUILD_SECRET_0',
    '--tag=shop-web',
    '--target=--push',
    '/tests/shop',
    'build',
  ]);
  t.deepEqual(ports.calls[0]!.environment, { TROUPE_BUILD_SECRET_0: 'x.so', BUILDX_NO_DEFAULT_ATTESTATIONS: '1' });
});

test('a built image is tagged with its ID, and keeps all its users on this node unless it is pushed', async (t) => {
  const services = { web: { build: '.', image: 'registry:5000/web' }, worker: { image: 'registry:5000/web:latest' } };
  const reference = 'registry:5000/web:0123456789ab';
  const ports = portsWith();
  const pinned = { reference, node: 'here' };
  t.deepEqual(await build(services, { ...LOCAL, nodeCount: 3 }, {}, ports), { web: pinned, worker: pinned });
  t.regex(ports.warnings.join(), /^only node here has the images of web, worker.*--push$/);
  t.deepEqual((await build(services, REMOTE, { push: true }))['web'], { reference, node: undefined });
});

test('an image that could not reach the nodes is refused before any build', async (t) => {
  const services = { api: { build: '.', image: 'registry/api' }, web: { build: '.' } };
  const ports = portsWith();
  await t.throwsAsync(build(services, REMOTE, {}, ports), { message: /service api .*: pass --push, or --no-build/ });
  await t.throwsAsync(build(services, REMOTE, { push: true }, ports), { message: /web cannot be pushed: set `image`/ });
  t.deepEqual(ports.calls, []);
});

test('--no-build uses an earlier build, and leaves any other image to the nodes', async (t) => {
  const services = { web: { build: '.', image: 'registry/web:1' } };
  const withImages = (images: Parameters<typeof portsWith>[0]) =>
    build(services, LOCAL, { build: false }, portsWith(images));
  t.is((await withImages(() => BUILT))['web']?.node, 'here');
  t.deepEqual(await withImages(() => undefined), {});
  t.deepEqual(await withImages((name) => (name === 'registry/web:1' ? BUILT : undefined)), {});
  t.deepEqual(await build(services, REMOTE, { build: false }), {});
});

test("a push includes the file's own tag", async (t) => {
  const { docker, calls } = portsWith();
  const loaded = await load({ services: { web: { build: '.', image: 'registry/web' } } });
  await pushImages(loaded, new Map([['web', { reference: 'registry/web:0123' }]]), docker);
  t.deepEqual(
    calls.map(({ args }) => args.join(' ')),
    ['push -- registry/web:0123', 'push -- registry/web:latest'],
  );
});

test('a dry run neither builds nor tags', async (t) => {
  const ports = portsWith();
  await build({ web: { build: '.' } }, LOCAL, { dryRun: true }, ports);
  t.deepEqual(ports.calls, []);
});

test('a tag that names another image recreates the service, and a tag that cannot be pulled stops nothing', async (t) => {
  const pod = {
    metadata: { labels: labelsOfStack('shop', 'web') },
    spec: { containers: [{ image: 'web:1' }] },
    status: { containerStatuses: [{ imageID: BUILT.id }] },
  } as unknown as Pod;
  const refresh = async (image: string, ports: ReturnType<typeof portsWith>) =>
    refreshImages(
      { loaded: await load({ services: { web: { image } } }), built: new Map(), pods: [pod], pull: undefined },
      ports,
    );
  t.deepEqual(await refresh('web:1', portsWith()), new Set());
  t.deepEqual(
    await refresh(
      'web:1',
      portsWith(() => ({ ...BUILT, id: 'sha256:2' })),
    ),
    new Set(['web']),
  );
  await t.throwsAsync(
    refresh(
      'web:typo',
      portsWith(() => undefined, 'pull'),
    ),
    { message: /nothing was changed/ },
  );
});

test("a node is this machine only if it runs Docker on this kernel, with this machine's address or name", (t) => {
  const machine = { bootId: 'boot', hostname: 'laptop', addresses: ['10.0.0.1'] };
  const isLocal = (name: string, address: string, bootID = 'boot', containerRuntimeVersion = 'docker://20') => {
    const status = { nodeInfo: { bootID, containerRuntimeVersion }, addresses: [{ type: 'InternalIP', address }] };
    return findLocalNode([{ metadata: { name }, status } as Node], machine) !== undefined;
  };
  t.true(isLocal('renamed', '10.0.0.1'));
  t.true(isLocal('laptop', '10.0.0.2'));
  t.false(isLocal('container', '10.0.0.2'));
  t.false(isLocal('laptop', '10.0.0.1', 'another'));
  t.false(isLocal('laptop', '10.0.0.1', 'boot', 'simulated://1'));
});

test("a node that reports this machine's boot ID and address does not take its place", (t) => {
  const nodeInfo = { bootID: 'boot', containerRuntimeVersion: 'docker://20' };
  const status = { nodeInfo, addresses: [{ type: 'InternalIP', address: '10.0.0.1' }] };
  const nodes = ['impostor', 'laptop'].map((name) => ({ metadata: { name }, status }) as Node);
  const findOn = (hostname: string) => findLocalNode(nodes, { bootId: 'boot', hostname, addresses: ['10.0.0.1'] });
  t.is(findOn('laptop'), nodes[1]);
  t.is(findOn('renamed'), undefined);
});

/** A `docker` command of this version, with or without the buildx plug-in. */
const readerOf =
  (version: string, hasBuildx: boolean): Docker['read'] =>
  async ([command]) => {
    if (command === 'buildx' && !hasBuildx) throw new Error('unknown command');
    return version;
  };

test('builds use BuildKit wherever the docker command has it', async (t) => {
  const ports = portsWith();
  const docker = { ...ports.docker, read: readerOf('Docker version 20.10.24+dfsg1, build 297e128', false) };
  await build({ web: { build: '.' } }, LOCAL, {}, { ...ports, docker });
  t.is(ports.calls[0]!.environment!['DOCKER_BUILDKIT'], '1');
  t.deepEqual(await findBuilder({ read: readerOf('Docker version 28.2.2', true) }, undefined), {});
  t.deepEqual(await findBuilder({ read: readerOf('podman version 5.4.2', false) }, undefined), {});
  t.deepEqual(await findBuilder(docker, '0'), { fix: 'unset DOCKER_BUILDKIT' });
});

test('a build that fails without BuildKit names the missing package', async (t) => {
  const ports = portsWith(undefined, 'build');
  const docker = { ...ports.docker, read: readerOf('Docker version 28.2.2', false) };
  await t.throwsAsync(build({ web: { build: '.' } }, LOCAL, {}, { ...ports, docker }), {
    message: /failed to build.*for BuildKit, install the package docker-buildx/,
  });
});
