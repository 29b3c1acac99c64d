/** The agent's claims with its real plugin registry, records and gRPC, and a small driver. */
import { existsSync, mkdirSync, mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { DraDrivers } from '../../../../node-agent/claims/dra-drivers.js';
import { prepareResources, unprepareResources, watchHealth } from '../../../../node-agent/claims/dra-messages.js';
import { MachineClaimHost } from '../../../../node-agent/claims/machine-claim-host.js';
import { NodeClaims } from '../../../../node-agent/claims/node-claims.js';
import { getPodResources, listPodResources } from '../../../../node-agent/devices/pod-resources-messages.js';
import { servePodResources } from '../../../../node-agent/devices/pod-resources.js';
import type { UpLink } from '../../../../node-agent/node/up-link.js';
import { withDeviceHealth } from '../../../../node-agent/pod/device-health.js';
import { getPlugin, notifyRegistrationStatus } from '../../../../node-agent/volumes/csi/csi-messages.js';
import { PluginRegistry } from '../../../../node-agent/volumes/csi/plugin-registry.js';
import { GrpcClient } from '../../../../runtime/grpc/grpc-client.js';
import { GrpcServer } from '../../../../runtime/grpc/grpc-server.js';
import { silentLogger as logger } from '../../../../runtime/process/logger.js';
import type { PodClaims, PodOnNode } from '../../../../schemas/messages/prepared-claims.js';
import type { Pod, PodStatus } from '../../../../schemas/meta/object.js';
import { waitFor } from '../../../harness/deadlines.js';
import { DEVICE_DRIVER as driver } from '../../../harness/fixtures/device-objects.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

/** The pod `<claim>-<n>` uses that claim, and the claim `<device>.<n>` has that device. */
const aPod = (name: string) =>
  ({
    metadata: { namespace: 'default', name, uid: name },
    spec: {
      resourceClaims: [{ name: 'gpu' }],
      containers: [{ name: 'main', resources: { claims: [{ name: 'gpu', request: 'gpu' }] } }, { name: 'picky' }],
    },
  }) as Pod;

function claimsOf({ pod }: PodOnNode): PodClaims {
  const name = pod.name.split('-')[0]!;
  const devices = [{ request: 'gpu/big', driver, pool: 'node', device: name.split('.')[0]! }];
  const containers = [
    { container: 'main', entry: 'gpu', claim: name, request: 'gpu' },
    { container: 'picky', entry: 'gpu', claim: name, request: 'other' },
  ];
  return { claims: [{ namespace: 'default', name, uid: name, devices }], containers };
}

const versions = ['v1beta1.DRAPlugin', 'v1.DRAPlugin', 'v1.DRAResourceHealth'];

function aMachine(t: ExecutionContext) {
  const directory = mkdtempSync(join(tmpdir(), 'claims-'));
  const sockets = join(directory, 'registry');
  mkdirSync(sockets);
  // A stopped agent may still be writing a file.
  t.teardown(() => rm(directory, { recursive: true, maxRetries: 5 }));
  const clock = new ManualClock();
  const machine = {
    directory,
    clock,
    calls: [] as string[],
    removed: [] as string[],
    error: '',
    reads: 0,
    changes: 0,
    /** Set once the agent follows the devices' health. */
    report: undefined as ((health: number, message?: string) => void) | undefined,
    onRead: async () => {},
  };

  async function startDriver(socket = 'driver.sock'): Promise<GrpcServer> {
    const called = (what: string, uid = '') => machine.calls.push(`${what} ${uid}`) && uid;
    const server = new GrpcServer()
      .answer(getPlugin, () => ({ type: 'DRAPlugin', name: driver, versions }))
      .stream(watchHealth(versions[2]!), (_, send) => {
        machine.report = (health, message) =>
          send({ devices: [{ id: { pool: 'node', device: 'x' }, health, message }] });
        return new Promise(() => {});
      })
      .answer(notifyRegistrationStatus, () => ({}))
      .answer(prepareResources('v1'), ({ claims = [] }) => ({
        claims: claims.map(({ uid }) => {
          const devices = [{ requests: ['gpu/big'], pool: 'node', device: 'x', cdi: [`example.com/gpu=${uid}`] }];
          return { uid: called('prepare', uid) as string, result: { devices, error: machine.error } };
        }),
      }))
      .answer(unprepareResources('v1'), ({ claims = [] }) => ({
        claims: claims.map(({ uid }) => ({
          uid: called('unprepare', uid) as string,
          result: { error: machine.error },
        })),
      }));
    await server.listen(join(sockets, socket));
    t.teardown(() => server.close());
    return server;
  }

  async function startAgent(bootId = 'first') {
    const removeSlices = async (name: string) => void machine.removed.push(name);
    const onDevicesChanged = () => void machine.changes++;
    const drivers = new DraDrivers({ file: join(directory, 'drivers'), clock, logger, removeSlices, onDevicesChanged });
    const registry = new PluginRegistry(sockets, { DRAPlugin: drivers }, clock, logger);
    await drivers.open();
    await registry.start();
    const stop = () => {
      registry.stop();
      drivers.stop();
    };
    t.teardown(stop);
    const findDriver = (name: string) => drivers.find(name);
    const claimHost = new MachineClaimHost({
      dataDirectory: directory,
      bootId,
      findDriver,
      healthOf: (...device) => drivers.healthOf(...device),
      reportDamage: (file) => t.fail(file),
    });
    const ask = async (_: string, message: PodOnNode) => {
      machine.reads++;
      await machine.onRead();
      return claimsOf(message);
    };
    return { stop, claims: new NodeClaims({ claimHost, clock, logger, link: { ask } as unknown as UpLink }) };
  }
  return Object.assign(machine, { startDriver, startAgent });
}

const cdiOf = async (claims: NodeClaims, pod: string, container: string) =>
  (await claims.devicesOf(pod, container)).flatMap(({ devices }) => devices.flatMap(({ cdi }) => cdi));

test('a shared claim is prepared once and unprepared once, across restarts of the agent', async (t) => {
  const machine = aMachine(t);
  await machine.startDriver();
  const first = (await machine.startAgent()).claims;
  await Promise.all([first.prepare(aPod('x-1')), first.prepare(aPod('x-2'))]);
  const second = (await machine.startAgent()).claims;
  await second.prepare(aPod('x-1'));
  t.is(machine.reads, 2);
  t.deepEqual([await cdiOf(second, 'x-1', 'main'), await cdiOf(second, 'x-1', 'picky')], [['example.com/gpu=x'], []]);
  await second.release('x-1');
  t.deepEqual(machine.calls, ['prepare x']);
  const third = (await machine.startAgent()).claims;
  await Promise.all([third.releaseOrphans(() => true), third.release('x-2')]);
  await (await machine.startAgent()).claims.release('x-2');
  t.deepEqual(machine.calls, ['prepare x', 'unprepare x']);
  t.false(existsSync(join(machine.directory, 'resource-claims.json')));
});

test('claims are prepared again after a reboot', async (t) => {
  const machine = aMachine(t);
  await machine.startDriver();
  for (const boot of ['first', 'second']) await (await machine.startAgent(boot)).claims.prepare(aPod('x-1'));
  t.deepEqual(machine.calls, ['prepare x', 'prepare x']);
});

test('a failed preparation is undone, and a failure to undo it is retried', async (t) => {
  const machine = aMachine(t);
  await machine.startDriver();
  const { claims } = await machine.startAgent();
  machine.error = 'too hot';
  await t.throwsAsync(claims.prepare(aPod('x-1')), {
    message: 'NodePrepareResources failed for ResourceClaim x: too hot',
  });
  await t.throwsAsync(claims.release('x-1'), { message: /^NodeUnprepareResources failed/ });
  machine.error = '';
  await (await machine.startAgent()).claims.release('x-1');
  t.deepEqual(machine.calls, ['prepare x', 'unprepare x', 'unprepare x']);
});

test('a pod whose driver is missing cannot start, and can be deleted', async (t) => {
  const { claims } = await aMachine(t).startAgent();
  await t.throwsAsync(claims.prepare(aPod('x-1')), { message: `DRA driver ${driver} is not registered` });
  await t.notThrowsAsync(claims.release('x-1'));
});

test('a device is not prepared for a second claim while the first has it', async (t) => {
  const machine = aMachine(t);
  await machine.startDriver();
  const { claims } = await machine.startAgent();
  await claims.prepare(aPod('x.1-1'));
  await t.throwsAsync(claims.prepare(aPod('x.2-1')), { message: /node\/x is still prepared for another claim/ });
  await claims.release('x.1-1');
  await claims.prepare(aPod('x.2-1'));
  t.deepEqual(machine.calls, ['prepare x.1', 'unprepare x.1', 'prepare x.2']);
});

test('a claim that was read while the node reported its claims is read again', async (t) => {
  const machine = aMachine(t);
  await machine.startDriver();
  const { claims } = await machine.startAgent();
  machine.onRead = async () => void (machine.reads === 1 && t.deepEqual(await claims.report(), []));
  await claims.prepare(aPod('x-1'));
  t.is(machine.reads, 2);
  t.like(await claims.report(), [{ name: 'x', pods: [{ name: 'x-1', uid: 'x-1' }] }]);
});

test("a driver's slices are removed once none of its instances has run for 30 s, even if no agent saw it go", async (t) => {
  const machine = aMachine(t);
  const [old, replacement] = [await machine.startDriver('old.sock'), await machine.startDriver('new.sock')];
  const { claims, stop } = await machine.startAgent();
  old.close();
  await claims.prepare(aPod('x-1'));
  stop();
  replacement.close();
  await machine.startAgent();
  const startMs = machine.clock.monotonic();
  await waitFor(() => {
    void machine.clock.advance(5_000);
    return machine.removed.length > 0;
  });
  t.true(machine.clock.monotonic() - startMs >= 30_000);
  t.deepEqual(machine.removed, [driver]);
});

test('the pod-resources socket lists the devices of claims and of device plugins', async (t) => {
  const machine = aMachine(t);
  await machine.startDriver();
  const { claims } = await machine.startAgent();
  const [pod, socket] = [aPod('x-1'), join(machine.directory, 'kubelet.sock')];
  await claims.prepare(pod);
  const granted = { env: {}, mounts: [], devices: [], cdi: [] };
  const toys = { resource: 'example.com/toy', ids: ['a'] };
  const server = await servePodResources(
    socket,
    { activePods: () => [pod], claimedDevices: (uid, container) => claims.devicesOf(uid, container) },
    { allocations: [{ ...toys, pod: 'x-1', container: 'picky', isPassing: false, granted }], healthy: [toys] },
  );
  const client = new GrpcClient(socket, machine.clock, { keepsProcessAlive: true });
  t.teardown(() => server.close());
  t.teardown(() => client.close());
  const [main, picky] = (await client.call(listPodResources, {}, 1_000)).pods![0]!.containers!;
  const devices = [{ cdi: [{ name: 'example.com/gpu=x' }], driver, pool: 'node', device: 'x' }];
  t.deepEqual(main, { name: 'main', claims: [{ name: 'x', namespace: 'default', devices }] });
  t.deepEqual(picky!.devices, [toys]);
  await t.throwsAsync(client.call(getPodResources, { name: 'y', namespace: 'default' }, 1_000), {
    message: /not found/,
  });
});

test("a pod's status has the health that the driver reports until that expires, and keeps the last one", async (t) => {
  const machine = aMachine(t);
  await machine.startDriver();
  const { claims } = await machine.startAgent();
  const pod = aPod('x-1');
  await claims.prepare(pod);
  const plain = { containerStatuses: [{ name: 'main' }, { name: 'picky' }] } as PodStatus;
  const statusOf = (before?: PodStatus) => withDeviceHealth({ claims }, pod, plain, before);
  const healthOf = (status = statusOf()) => status.containerStatuses!.map((one) => one.allocatedResourcesStatus);
  const expected = (health: object) => [
    [{ name: 'claim:gpu/gpu', resources: [{ resourceID: 'example.com/gpu=x', ...health }] }],
    undefined,
  ];
  t.deepEqual(healthOf(), expected({ health: 'Unknown' }));
  await waitFor(() => machine.report !== undefined);
  t.is(machine.changes, 1);
  machine.report!(2, 'too hot');
  await waitFor(() => machine.changes === 2);
  const failed = statusOf();
  t.deepEqual(healthOf(failed), expected({ health: 'Unhealthy', message: 'too hot' }));
  await waitFor(() => {
    void machine.clock.advance(5_000);
    return machine.changes === 3;
  });
  t.deepEqual(healthOf(), expected({ health: 'Unknown' }));
  await claims.release('x-1');
  t.deepEqual(statusOf(failed), failed);
});
