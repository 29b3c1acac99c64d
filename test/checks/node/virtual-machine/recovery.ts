/** Checks that the main job and the pod `limited` work again after an interruption. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { assertResized } from './cgroup-steps.js';
import { untilInMachine, type StepContext } from './systemd-step.js';

type Interruption = () => Promise<unknown>;

export async function untilServiceAnswers({ k }: StepContext): Promise<void> {
  await untilInMachine(
    () => k.in('main-job').run('exec client -- timeout 20 wget -qO- http://web'),
    ({ stdout }) => stdout.startsWith('web-'),
  );
}

async function untilIngressAnswers({ server }: StepContext): Promise<void> {
  const ingress = ['wget', '-qO-', '-Y', 'off', '--header', 'Host: web.example'];
  const request = () =>
    promisify(execFile)('busybox', [...ingress, `http://127.0.0.1:${server.ports.ingress}/`], { timeout: 60_000 });
  await untilInMachine(
    () => request().catch((error: Error) => ({ stdout: error.message })),
    ({ stdout }) => stdout.startsWith('web-'),
  );
}

/** The same containers run afterwards, with their limits, Service and Ingress. */
export async function assertKeepsContainers(context: StepContext, interrupt: Interruption): Promise<void> {
  const listScopes = () => context.server.run("find /sys/fs/cgroup/troupe.slice -name '*.scope' | sort");
  const before = await listScopes();
  await interrupt();
  await untilServiceAnswers(context);
  await untilIngressAnswers(context);
  await assertResized(context);
  assert.equal(await listScopes(), before);
}

/** New containers run afterwards, with the same volume, limits, Service and Ingress. */
export async function assertRestoresPods(context: StepContext, interrupt: Interruption): Promise<void> {
  const { k } = context;
  const job = k.in('main-job');
  const word = await job.ok('exec client -- cat /data/word');
  const status =
    'get pod limited -o jsonpath={.status.containerStatuses[0].restartCount},{.status.containerStatuses[0].ready}';
  const restarts = Number.parseInt(await k.ok(status), 10);
  await interrupt();
  await untilInMachine(
    () => job.run('exec client -- cat /data/word'),
    ({ stdout }) => stdout === word,
  );
  await untilServiceAnswers(context);
  await untilInMachine(
    () => k.run(status),
    ({ stdout }) => Number.parseInt(stdout, 10) > restarts && stdout.endsWith(',true'),
  );
  await assertResized(context);
  await untilIngressAnswers(context);
}
