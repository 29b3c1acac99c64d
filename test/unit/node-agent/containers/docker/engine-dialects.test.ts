/** The runtime against a server that answers as Podman or a later Docker does. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import type { RuntimeError } from '../../../../../node-agent/containers/container-runtime.js';
import { DockerRuntime } from '../../../../../node-agent/containers/docker-runtime.js';
import { SystemClock } from '../../../../../runtime/process/clock.js';
import { silentLogger } from '../../../../../runtime/process/logger.js';
import { aContainer } from '../../../../contract/container-runtime.js';

const podman = { '/version': { ApiVersion: '1.44', Components: [{ Name: 'Podman Engine' }] } };

/** `answers` has the response for each path. Other paths are not found. */
async function runtimeOn(t: ExecutionContext, answers: Readonly<Record<string, object>>): Promise<DockerRuntime> {
  const server = createServer(({ url = '' }, response) => {
    const answer = answers[url.split('?')[0]!];
    response.writeHead(answer ? 200 : 404).end(`${JSON.stringify(answer ?? { message: 'not found' })}\n`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const docker = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const [clock, asRoot] = [new SystemClock(), async () => {}];
  return new DockerRuntime({ docker, nodeName: 'n', clusterId: 'c', clock, logger: silentLogger, asRoot });
}

test('a Docker that has dropped the newest known API version is used, and its pull errors are read', async (t) => {
  const runtime = await runtimeOn(t, {
    '/version': { ApiVersion: '1.60', MinAPIVersion: '1.52' },
    '/v1.52/images/create': { errorDetail: { message: 'unauthorized: authentication required' } },
  });
  const error = await t.throwsAsync<RuntimeError>(runtime.pullImage('shop:1', undefined));
  t.is(error?.kind, 'unauthorized');
});

test('Podman is reported by name, and its cgroup v2 controllers decide which limits are enforced', async (t) => {
  const nothing = { MemoryLimit: false, SwapLimit: false, CpuCfsQuota: false, CPUShares: false };
  const runtime = await runtimeOn(t, {
    ...podman,
    '/v1.44/info': { ServerVersion: '5.8.6', KernelVersion: '6.12', CgroupVersion: '2', ...nothing },
    '/v1.44/libpod/info': { host: { cgroupControllers: ['cpuset', 'cpu', 'io', 'pids'] } },
  });
  const { name, version, unenforcedLimits } = await runtime.info();
  t.deepEqual([name, version, unenforcedLimits?.map(({ kind }) => kind)], ['podman', '5.8.6', ['memory']]);
});

test('on Podman, only an image name without a registry also matches a local build', async (t) => {
  const runtime = await runtimeOn(t, {
    ...podman,
    '/v1.44/images/localhost/shop:dev/json': { Id: 'built' },
    '/v1.44/images/docker.io/library/shop:dev/json': { Id: 'pulled' },
    '/v1.44/images/docker.io/library/redis:7/json': { Id: 'redis' },
    '/v1.44/images/create': { status: 'Download complete' },
  });
  const names = ['shop:dev', 'docker.io/shop:dev', 'redis:7', 'example.test/shop:dev'];
  const found = await Promise.all(names.map(async (name) => (await runtime.image(name))?.id));
  t.deepEqual(found, ['built', 'pulled', 'redis', undefined]);
  t.is((await runtime.pullImage('shop:dev', undefined)).id, 'pulled');
});

test("on Podman, an image's HEALTHCHECK is read from Podman's own API", async (t) => {
  const runtime = await runtimeOn(t, {
    ...podman,
    '/v1.44/images/localhost/shop:dev/json': { Id: 'built' },
    '/v1.44/libpod/images/built/json': { Healthcheck: { Test: ['CMD', 'true'] } },
  });
  t.deepEqual((await runtime.image('shop:dev'))?.healthcheck?.command, ['true']);
});

test('a mount path that Podman would read as options is rejected', async (t) => {
  const runtime = await runtimeOn(t, podman);
  const mounts = [{ hostPath: '/pods/u/data', containerPath: '/data,ro=true', readOnly: false }];
  const spec = aContainer({ namespace: 'default', name: 'web', uid: 'u' }, 'image', { mounts });
  await t.throwsAsync(runtime.createContainer('s', spec), { message: /^Podman cannot mount "\/data,ro=true"/ });
});
