/**
 * Runs on a bare machine: `driver-process.js DIRECTORY`. It starts a containerd with the test image, sends its socket's
 * path, and then runs each check whose title it is sent.
 */
import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { removeClusterFromCri } from '../../node-agent/cri/cluster-cleanup.js';
import { CriRuntime } from '../../node-agent/cri/cri-runtime.js';
import { busyboxImage, importImages } from '../../node-agent/cri/import-images.js';
import { runExecutable } from '../../node-agent/network/executables.js';
import { PodAddresses } from '../../node-agent/network/pod-addresses.js';
import { PodLinks } from '../../node-agent/network/pod-links.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { parseIpRange } from '../../schemas/go/ip-address.js';
import { criEndpointOf } from '../../server/node/runtimes/cri-endpoint.js';
import { aSandbox } from './container-runtime.js';
import { waitFor } from '../harness/deadlines.js';
import { TEST_IMAGE } from '../harness/cluster/images.js';
import { type CriStage, driverChecks, REGISTRY_PORT, RUNS, script } from './driver-checks.js';

const GATEWAY = '10.9.0.1';
const endpoint = criEndpointOf('containerd', process.argv[2]!);
const containerd = endpoint.containerd!;
const clock = new SystemClock();
const options = { ...endpoint.options, clusterId: 'test', nodeName: 'test', clock, logger: silentLogger };

function newRuntime(): CriRuntime {
  const addresses = new PodAddresses(parseIpRange('10.9.0.0/24')!);
  const interfaces = new PodLinks({ addresses, gateway: GATEWAY, mark: 'cricri0', clock });
  // As in an agent: `revive` must not reject, and is called again while the outage lasts.
  return new CriRuntime({ ...options, interfaces, revive: () => containerd.start().catch(console.error) });
}

await containerd.start();
await runExecutable('ip', ['address', 'add', `${GATEWAY}/32`, 'dev', 'lo']);
const runtime = newRuntime();
const stage: CriStage = {
  runtime,
  image: TEST_IMAGE,
  missingImage: 'localhost:1/nowhere/missing:1',
  behave: (spec, behaviour) => ({ ...spec, ...script(behaviour === 'runs' ? RUNS : `exit ${behaviour.exits}`) }),
  newPod: () => ({ namespace: 'default', name: 'web-0', uid: randomUUID() }),
  restarted: newRuntime,
  until: waitFor,
  directory: process.argv[2]!,
  containerdPid: () => containerd.findProcess()!,
  port: REGISTRY_PORT,
  async tag(image, name) {
    const { id } = (await runtime.image(image))!;
    await runExecutable('ctr', ['-a', options.socketPath, '-n', 'k8s.io', 'images', 'tag', '--force', image, name]);
    await waitFor(async () => (await runtime.image(name))?.id === id);
  },
  async importImage(name, ...content) {
    await importImages(options, Readable.from([await busyboxImage(name, ...content)]));
    await waitFor(async () => (await runtime.image(name)) !== undefined);
  },
};
await stage.importImage(TEST_IMAGE);
// Imports the sandbox image.
await runtime.removeSandbox((await runtime.createSandbox(aSandbox(stage.newPod(), { hostNetwork: true }))).id);

async function run(title: string): Promise<void> {
  const watch = runtime.watch(
    () => {},
    () => {},
  );
  try {
    await driverChecks[title]!(stage);
  } finally {
    watch.close();
    const { containers, sandboxes } = await runtime.list();
    await Promise.all(containers.map(({ id }) => runtime.removeContainer(id)));
    await Promise.all(sandboxes.map(({ id }) => runtime.removeSandbox(id)));
  }
}

process.on(
  'message',
  (title: string) =>
    void run(title).then(
      () => process.send!({}),
      (error: Error) => process.send!({ failure: error.stack }),
    ),
);
process.once(
  'disconnect',
  () =>
    void removeClusterFromCri(options)
      .then(() => containerd.stop())
      .finally(() => process.exit()),
);
process.send!({ socketPath: options.socketPath, version: (await runtime.info()).version });
