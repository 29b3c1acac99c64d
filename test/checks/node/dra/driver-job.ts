/** Uses Kubernetes' DRA test driver through kubectl. The driver keeps one CDI file for each prepared claim. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { listPodResources } from '../../../../node-agent/devices/pod-resources-messages.js';
import { GrpcClient } from '../../../../runtime/grpc/grpc-client.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import type { ResourceClaim } from '../../../../schemas/kinds/devices/resource-claim.js';
import { until } from '../../../harness/deadlines.js';
import { aPod, type WorkloadOptions } from '../../../harness/fixtures/a-workload.js';
import { claiming } from '../../../harness/fixtures/device-objects.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { runTroupe, type TroupeProcess } from '../../../harness/cluster/troupe-process.js';
import type { PlatformContext } from '../../../harness/platforms/platform.js';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import { driverDaemonSet, driverObjects } from './driver-manifests.js';

const SLEEP = ['sh', '-c', 'trap exit TERM; sleep 10000 & wait'];

const DRIVER = 'k8s.io/kubernetes/test/e2e/dra/test-driver';

/** Returns the path of the program. */
export const buildDriver = ({ progress }: PlatformContext): Promise<string> =>
  buildGoProgram({ name: 'dra-test-driver', from: 'test/checks/node/dra/driver', main: DRIVER }, progress);

/** `pid` is a process in the mount namespace of the node. */
export async function runDriverJob(context: PlatformContext, troupe: TroupeProcess, pid: number, program: string) {
  const step = context.progress.step.bind(context.progress);
  const [k, root] = [troupe.kubectl, `/proc/${pid}/root`];
  const create = (name: string, options: WorkloadOptions) =>
    k.apply(aPod(name, { image: TEST_IMAGE, command: SLEEP, ...options }));
  const environmentOf = async (name: string) => {
    await k.ok(`wait --for=condition=Ready pod/${name} --timeout=60s`).catch(async (error: Error) => {
      throw new Error(`${error.message}\n${await k.ok(`describe pod ${name}`)}`);
    });
    return k.ok(`exec ${name} -- cat /proc/1/environ`);
  };
  const slices = (count: number) =>
    until(
      () => k.get('resourceslices'),
      ({ items }) => items.length === count,
      90_000,
    );
  const prepared = () => readdirSync(`${root}/run/cdi`).length;

  await step('The driver registers and publishes two devices', async () => {
    await k.apply(...driverObjects, driverDaemonSet(program));
    await slices(1);
  });
  await step('Two pods get different devices, and a third is pending', async () => {
    for (const name of ['a', 'b', 'c']) await create(name, claiming({ template: 'gpu' }));
    for (const name of ['a', 'b'])
      assert.match(
        await environmentOf(name),
        new RegExp(`admin_mode=fast.*claim_${name}_gpu_\\w+=true.*user_color=red`, 's'),
      );
    const claims: ResourceClaim[] = (await k.get('resourceclaims')).items;
    const devices = claims.map(({ status }) => status?.allocation?.devices?.results?.[0]?.device);
    assert.deepEqual(devices.map(String).sort(), ['device-00', 'device-01', 'undefined']);
    assert.equal((await k.get('pod c')).status.phase, 'Pending');
    const [health] = (await k.get('pod a')).status.containerStatuses[0].allocatedResourcesStatus;
    assert.deepEqual([health.name, health.resources[0].health], ['claim:gpu', 'Unknown']);
    const explained = await runTroupe(['explain-placement', 'c', '--kubeconfig', troupe.kubeconfig], troupe.owner);
    assert.match(explained.stdout, /needs 1 device of class test: matching devices are in use/);
  });
  await step('The pod-resources socket lists them', async () => {
    const socket = `${root}/var/lib/kubelet/pod-resources/kubelet.sock`;
    const client = new GrpcClient(socket, new SystemClock(), { keepsProcessAlive: true });
    const { pods = [] } = await client.call(listPodResources, {}, 10_000).finally(() => client.close());
    const devices = pods.flatMap(({ containers }) => containers?.[0]?.claims?.[0]?.devices?.[0]?.device ?? []);
    assert.deepEqual(devices.sort(), ['device-00', 'device-01']);
  });
  await step('After a crash of Troupe, a deleted pod is unprepared and the third gets its device', async () => {
    await troupe.crash();
    await k.ok('delete pod a');
    assert.match(await environmentOf('c'), /claim_c_gpu/);
    assert.equal(prepared(), 2);
  });
  await step('A pod waits for its driver to unprepare it', async () => {
    await k.ok('delete daemonset dra-driver --cascade=foreground');
    await k.ok('delete pod b --wait=false');
    await until(
      () => k.ok('events --for pod/b'),
      (text) => /DRA driver \S+ is (not registered|registered but not running)/.test(text),
    );
    await step("The departed driver's slice is removed", () => slices(0));
    await k.apply(driverDaemonSet(program));
    await k.ok('wait --for=delete pod/b --timeout=60s');
  });
  await step('An extended resource is provided by the driver', async () => {
    await create('extended', { container: { resources: { limits: { 'example.com/test': '1' } } } });
    assert.match(await environmentOf('extended'), /claim_extended_\w+_container_0_request_0=true/);
    await k.ok('delete pod c extended');
    await until(
      () => k.get('resourceclaims'),
      ({ items }) => items.length === 0,
    );
  });
}
