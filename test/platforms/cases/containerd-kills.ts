/** Kills Troupe before, during and after each call that changes a pod, on a containerd that it reaches by a socket. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { KillingProxy, TRAPPED_CALLS } from '../../containerd/killing-proxy.js';
import { findLeftovers, HOST_PORT } from '../../containerd/leftovers.js';
import { newestContainerd, startMachineFor } from '../../containerd/newest-containerd.js';
import { startRemoteDriver } from '../../containerd/remote-driver.js';
import { aPod } from '../../harness/a-workload.js';
import { TEST_IMAGE } from '../../harness/images.js';
import { until } from '../../harness/kubectl-session.js';
import { startTroupe } from '../../harness/troupe-process.js';
import type { Platform } from '../platform.js';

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
      });
      await context.progress.step(`Deleting them, killed in ${stopping}`, async () => {
        const uids = (await k.ok('get pods -o jsonpath={.items[*].metadata.uid}')).split(' ');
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
      });
    }
    context.note(
      `containerd ${driver.version}, ${ROUNDS.flat().filter(Boolean).length * pods.length} interrupted calls`,
    );
  },
};
