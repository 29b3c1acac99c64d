/** Kills Troupe before, during and after each call that changes a pod, on a containerd that it reaches by a socket. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { networkFile } from '../../../../../server/node/machine-network.js';
import { until } from '../../../../harness/deadlines.js';
import { KillingProxy, TRAPPED_CALLS } from '../../containerd/killing-proxy.js';
import { findLeftovers, HOST_PORT, LEFTOVER_KINDS } from '../../containerd/leftovers.js';
import { newestContainerd, startMachineFor } from '../../../../harness/platforms/newest-containerd.js';
import { startRemoteDriver } from '../../../../contract/remote-driver.js';
import { aPod } from '../../../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';
import { type KubectlSession } from '../../../../harness/cluster/kubectl-session.js';
import { startTroupe } from '../../../../harness/cluster/troupe-process.js';
import type { Platform } from '../../../../harness/platforms/platform.js';

/** Each round starts its pods and deletes them. */
const ROUNDS: readonly (readonly [starting: string | undefined, stopping: string])[] = [
  ['StartContainer', 'StopPodSandbox'],
  ['RunPodSandbox', 'StopContainer'],
  ['CreateContainer', 'RemoveContainer'],
  [undefined, 'RemovePodSandbox'],
];

const pods = Array.from({ length: TRAPPED_CALLS }, (_, index) =>
  aPod(`victim-${index}`, {
    image: TEST_IMAGE,
    command: ['sh', '-c', 'trap exit TERM; hostname > /data/index.html; httpd -h /data; sleep 10000 & wait'],
    container: {
      ports: [{ containerPort: 80, hostPort: HOST_PORT + index }],
      volumeMounts: [{ name: 'data', mountPath: '/data', subPath: 'www' }],
    },
    pod: { restartPolicy: 'Never', volumes: [{ name: 'data', emptyDir: { medium: 'Memory' } }] },
  }),
);

/** So small that a leaked address keeps a pod from starting. */
const [POD_RANGE, ADDRESSES] = ['10.201.0.0/29', 5];

/** Starts pods until every address is in use, and deletes them again. */
async function assertNoAddressLeaked(k: KubectlSession, inUse: number): Promise<void> {
  const names = Array.from({ length: ADDRESSES - inUse }, (_, index) => `filler-${index}`);
  const command = ['sh', '-c', 'trap exit TERM; sleep 10000 & wait'];
  await k.apply(...names.map((name) => aPod(name, { image: TEST_IMAGE, command })));
  await k.ok('wait --for=condition=Ready pods --all --timeout=120s');
  const addresses = (await k.ok('get pods -o jsonpath={.items[*].status.podIP}')).split(' ');
  assert.equal(addresses.sort().join(), Array.from({ length: ADDRESSES }, (_, n) => `10.201.0.${n + 2}`).join());
  await k.ok(['delete', 'pod', ...names]);
}

export const platform: Platform = {
  summary: 'Troupe killed at each step of a pod, with a CRI socket',
  async run(context) {
    const machine = await startMachineFor(context, await newestContainerd(context));
    const driver = await startRemoteDriver(machine);
    context.teardown(() => driver.stop());
    const [socket, data] = [path.join(machine.directory, 'cri.sock'), path.join(machine.directory, 'data')];
    const proxy = new KillingProxy(`/proc/${machine.pid}/root${driver.socketPath}`);
    await proxy.listen(socket);
    context.teardown(() => proxy.close());
    mkdirSync(data);
    writeFileSync(path.join(data, networkFile), JSON.stringify({ network: 'on', pods: POD_RANGE }));
    const troupe = await startTroupe(context, {
      runtime: `unix://${socket}`,
      data,
      as: { entering: machine.entering },
    });
    const k = troupe.kubectl;
    for (const [starting, stopping] of ROUNDS) {
      const killDuring = async (method: string | undefined, cause: () => Promise<unknown>) => {
        await Promise.all([method && proxy.trap(method).then(() => troupe.crash()), cause()]);
      };
      await context.progress.step(`Starting pods${starting ? `, killed in ${starting}` : ''}`, async () => {
        await killDuring(starting, () => k.apply(...pods));
        await k.ok('wait --for=condition=Ready pods --all --timeout=120s');
        for (const index of pods.keys()) {
          const page = `busybox timeout 5 busybox wget -qO- -Y off http://192.168.77.2:${HOST_PORT + index}/ || true`;
          await until(
            () => machine.sh(page),
            (text) => text === `victim-${index}\n`,
          );
        }
        assert.equal((await machine.sh('ip -o link show type veth')).trim().split('\n').length, pods.length);
        await assertNoAddressLeaked(k, pods.length);
      });
      await context.progress.step(`Deleting them, killed in ${stopping}`, async () => {
        const uids = (await k.ok('get pods -o jsonpath={.items[*].metadata.uid}')).split(' ');
        const found = await findLeftovers(machine, data, uids);
        const unseen = LEFTOVER_KINDS.filter((kind) => !found.includes(`${kind}: `));
        assert.deepEqual(unseen, [], 'the search for leftovers misses what running pods have');
        await killDuring(stopping, () => k.ok(`delete --raw /api/v1/namespaces/default/pods`));
        await until(
          () => k.ok('get pods -o name'),
          (names) => names === '',
          120_000,
        );
        await until(
          () => findLeftovers(machine, data, uids),
          (text) => text === '',
        );
        await assertNoAddressLeaked(k, 0);
      });
    }
    context.note(
      `containerd ${driver.version}, ${ROUNDS.flat().filter(Boolean).length * pods.length} interrupted calls`,
    );
  },
};
