/** Kills Troupe before, during and after each call that changes a pod, on a containerd that it reaches by a socket. */
import assert from 'node:assert/strict';
import path from 'node:path';
import type { V1Pod } from '@kubernetes/client-node';
import { KillingProxy, type Moment } from '../../containerd/killing-proxy.js';
import { findLeftovers, HOST_PORT } from '../../containerd/leftovers.js';
import { newestContainerd, startMachineFor } from '../../containerd/newest-containerd.js';
import { startRemoteDriver } from '../../containerd/remote-driver.js';
import { aPod } from '../../harness/a-workload.js';
import { TEST_IMAGE } from '../../harness/images.js';
import { until } from '../../harness/kubectl-session.js';
import { startTroupe } from '../../harness/troupe-process.js';
import type { Platform } from '../platform.js';

const STARTING = ['RunPodSandbox', 'CreateContainer', 'StartContainer'];
const STOPPING = ['StopContainer', 'RemoveContainer', 'StopPodSandbox', 'RemovePodSandbox'];

/** The two longest calls are also cut later, when the network exists and when the process is being created. */
const momentsOf = (method: string): readonly Moment[] =>
  /^(RunPodSandbox|StartContainer)$/.test(method) ? ['before', 5, 30, 80, 200, 'after'] : ['before', 5, 'after'];

const pod = aPod('victim', {
  image: TEST_IMAGE,
  command: ['sh', '-c', 'trap exit TERM; hostname > /data/index.html; httpd -h /data; sleep 10000 & wait'],
  container: {
    ports: [{ containerPort: 80, hostPort: HOST_PORT }],
    volumeMounts: [{ name: 'data', mountPath: '/data', subPath: 'www' }],
  },
  pod: { volumes: [{ name: 'data', emptyDir: { medium: 'Memory' } }] },
});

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
    const steps = [...STARTING, ...STOPPING].flatMap((method) =>
      momentsOf(method).map((moment) => ({ method, moment })),
    );
    for (const { method, moment } of steps)
      await context.progress.step(
        `${method}, ${typeof moment === 'number' ? `after ${moment} ms` : moment}`,
        async () => {
          const sprung = proxy.trap(method, moment);
          await k.apply(pod);
          if (STARTING.includes(method)) await sprung.then(() => troupe.crash());
          await k.ok('wait --for=condition=Ready pod/victim --timeout=120s');
          const page = `busybox timeout 2 busybox wget -qO- -Y off http://192.168.77.2:${HOST_PORT}/ || true`;
          await until(
            () => machine.sh(page),
            (text) => text === 'victim\n',
          );
          assert.equal((await machine.sh('ip -o link show type veth')).trim().split('\n').length, 1);
          const { metadata }: V1Pod = await k.get('pod victim');
          await k.ok('delete pod victim --wait=false');
          if (STOPPING.includes(method)) await sprung.then(() => troupe.crash());
          await k.ok('wait --for=delete pod/victim --timeout=120s');
          await until(
            () => findLeftovers(machine, data, metadata!.uid),
            (text) => text === '',
          );
        },
      );
    context.note(`containerd ${driver.version}, ${steps.length} kills`);
  },
};
