import test, { type ExecutionContext } from 'ava';
import { reconcileApiEndpoints, withdrawApiEndpoint } from '../../../../server/api/api-endpoint-reconciler.js';
import type { Draft } from '../../../../runtime/writes/resource-client.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { readyEndpointsOf } from '../../../../schemas/kinds/core/api-service-objects.js';
import { bootstrapObjects } from '../../../../schemas/kinds/core/bootstrap-objects.js';
import { settle } from '../../../harness/stage/manual-clock.js';
import { startStage } from '../../../harness/stage/stage.js';

async function aCluster(t: ExecutionContext) {
  const { clock, controlPlane } = await startStage();
  const { caches } = controlPlane;
  const ensure = (objects: readonly Draft[]) => controlPlane.ensure(objects);
  const live = new Set<string>();
  const probe = async (host: string, port: number) => live.has(`${host}:${port}`);
  /** Starts a gateway and returns a function that kills it. */
  const startGateway = async (apiHost: string, apiPort = 6443) => {
    const facts = {
      caCertificatePem: 'PEM',
      serviceAddress: '10.96.0.1',
      machineAddress: '192.0.2.9',
      apiHost,
      apiPort,
    };
    live.add(`${apiHost}:${apiPort}`);
    await ensure(bootstrapObjects(facts));
    const stop = reconcileApiEndpoints({ caches, clock, logger: silentLogger, ensure }, facts, probe);
    t.teardown(stop);
    return () => {
      stop();
      live.delete(`${apiHost}:${apiPort}`);
    };
  };
  const entry = (type: string) => caches.loaded(type)!.get('default/kubernetes')!;
  const afterChecks = async () => {
    for (let round = 0; round < 4; round++) {
      await clock.advance(5_000);
      for (let i = 0; i < 30; i++) await settle();
    }
    const { endpoints, ports } = entry('endpointslices.discovery.k8s.io').object;
    const addresses: string[] = endpoints.map((endpoint: { addresses: string[] }) => endpoint.addresses[0]);
    t.deepEqual(entry('endpoints').object['subsets'], [{ addresses: addresses.map((ip) => ({ ip })), ports }]);
    return addresses.map((address) => `${address}:${ports[0].port}`);
  };
  /** Returns the endpoints at the time when the gateway would stop listening. */
  const withdraw = async (apiHost: string) => {
    const facts = { caCertificatePem: 'PEM', serviceAddress: '10.96.0.1', apiHost, apiPort: 6443 };
    const done = withdrawApiEndpoint({ caches, clock, logger: silentLogger, ensure }, facts);
    for (let i = 0; i < 30; i++) await settle();
    await clock.advance(1_000);
    await done;
    return readyEndpointsOf(entry('endpointslices.discovery.k8s.io').object).addresses;
  };
  return { startGateway, afterChecks, withdraw, version: () => entry('endpoints').resourceVersion };
}

test('the endpoints list every live gateway, and nothing is written while that stays true', async (t) => {
  const { startGateway, afterChecks, version } = await aCluster(t);
  await startGateway('192.0.2.1');
  await startGateway('192.0.2.2');
  const killLast = await startGateway('192.0.2.3');
  t.deepEqual(await afterChecks(), ['192.0.2.1:6443', '192.0.2.2:6443', '192.0.2.3:6443']);
  const before = version();
  await afterChecks();
  t.is(version(), before);
  killLast();
  t.deepEqual(await afterChecks(), ['192.0.2.1:6443', '192.0.2.2:6443']);
});

test('a gateway at another port takes over only when the listed one is down', async (t) => {
  const { startGateway, afterChecks } = await aCluster(t);
  await startGateway('192.0.2.1');
  const kill = await startGateway('192.0.2.1', 7443);
  t.deepEqual(await afterChecks(), ['192.0.2.1:7443']);
  kill();
  t.deepEqual(await afterChecks(), ['192.0.2.1:6443']);
});

test('a gateway on the loopback address does not displace one that pods can reach', async (t) => {
  const { startGateway, afterChecks } = await aCluster(t);
  await startGateway('192.0.2.1');
  await startGateway('127.0.0.1');
  t.deepEqual(await afterChecks(), ['192.0.2.1:6443']);
});

test('a gateway leaves the endpoints before it stops listening, unless it is the last one', async (t) => {
  const { startGateway, afterChecks, withdraw } = await aCluster(t);
  await startGateway('192.0.2.1');
  await startGateway('192.0.2.2');
  await afterChecks();
  t.deepEqual(await withdraw('192.0.2.1'), ['192.0.2.2']);
  t.deepEqual(await withdraw('192.0.2.2'), ['192.0.2.2']);
});
