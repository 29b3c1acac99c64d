/**
 * Kills the agents, restic, the S3 server and the control plane at each step of a backup, a restore and a move. An
 * argument selects the cases whose name contains it, such as `move/`, `/restic` or `backup/pause/agent`.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import Docker from 'dockerode';
import { Progress } from '../../../../../server/process/progress.js';
import { routerAddress } from '../../../../../tools/lab/addresses.js';
import { BareLab } from '../../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { ensureTestImage } from '../../../../harness/cluster/images.js';
import { until } from '../../../../harness/deadlines.js';
import { lastLogLines, mustRunOn, parseJoinToken } from '../../../../harness/lab/machine-commands.js';
import { clientOf, create, sees } from '../../../../harness/lab/scenario.js';
import { provideEtcd, provideRestic } from '../../../../harness/programs/backup-programs.js';
import { S3Server } from '../../../../harness/programs/s3-server.js';
import { DEADLINE_MS, type Operation, Operations, RECOVERY_FILE } from './operations.js';
import { bytesWrittenBy, findBelow, isFrozen, killAll } from './processes.js';
import { WRITER, WRITER_COMMAND } from './writer.js';

/** If the step runs restic, the kill waits until that command has written this many bytes, and so has its lock. */
type Step = readonly [Operation, name: string, status: RegExp, restic?: string, bytes?: number];

const STEPS: readonly Step[] = [
  ['backup', 'check', /Checking the target/, '(cat|unlock)'],
  ['backup', 'pause', /Backing up default/],
  ['backup', 'upload', /Backing up default/, 'backup', 7_000],
  ['backup', 'cluster', /cluster's objects/, 'backup', 7_000],
  ['backup', 'prune', /Removing expired/, 'forget', 7_000],
  ['restore', 'download', /^Copying: Downloading/, 'restore', 1e6],
  ['restore', 'stop', /^Stopping/],
  ['restore', 'switch', /^Switching/],
  ['move', 'upload', /^Copying: Uploading/, 'backup', 7_000],
  ['move', 'download', /^Copying: Downloading/, 'restore', 1e6],
  ['move', 'stop', /^Stopping: Stopping/],
  ['move', 'last-upload', /^Stopping: Uploading/, 'backup', 7_000],
  ['move', 'last-download', /^Stopping: Downloading/, 'restore'],
  ['move', 'switch', /^Switching/],
];
const VICTIMS = ['agent', 'restic', 's3', 'control-plane'] as const;
/** A short step can end before it is seen. */
const ATTEMPTS_MAX = 6;

const filters = process.argv.slice(2);
const cases = STEPS.flatMap((step) =>
  VICTIMS.map((victim) => ({ step, victim, name: `${step[0]}/${step[1]}/${victim}` })),
)
  .filter(({ step, victim }) => victim !== 'restic' || step[3])
  .filter(({ name }) => filters.length === 0 || filters.some((filter) => name.includes(filter)));
for (const filter of filters)
  assert.ok(
    cases.some(({ name }) => name.includes(filter)),
    `no case matches ${filter}`,
  );

const progress = new Progress();
const executableDirectories = [await provideEtcd(), await provideRestic()].map((file) => path.dirname(file));
const lab = await BareLab.start({ machines: 2, hasEngine: true, executableDirectories, onPowerChange: () => {} });
const [m1, m2] = lab.machines as [LabMachine, LabMachine];
const s3 = await S3Server.start({
  address: routerAddress,
  entering: ['nsenter', `--net=/proc/${lab.network.pid}/ns/net`],
});
const inLab = (command: RegExp): string[] => findBelow([m1.pid!, m2.pid!], command);

/** The volume starts on the worker, whose stale locks the control-plane node cannot recognize. */
async function setCordoned(unschedulable: boolean): Promise<void> {
  const client = await clientOf(lab);
  await client.json('PATCH', '/api/v1/nodes/m1', {
    body: { spec: { unschedulable } },
    contentType: 'application/merge-patch+json',
  });
  client.close();
}

async function install(): Promise<void> {
  await lab.ready();
  for (const docker of lab.machines.map((machine) => new Docker(machine.docker))) {
    await until(() => docker.ping().catch(() => undefined), Boolean, DEADLINE_MS);
    await ensureTestImage(docker);
  }
  await mustRunOn(m2, 'join', parseJoinToken(await mustRunOn(m1, 'init')));
  await sees(m1, ['m1 control', 'm2 pods']);
  writeFileSync(m1.fileIn('var/lib/s3.env'), s3.envFile);
  await mustRunOn(
    m1,
    'backup',
    'enable',
    s3.target,
    '--env-file=/var/lib/s3.env',
    `--recovery-file=/${RECOVERY_FILE}`,
    '--keep=1',
    '--schedule=0 0 29 2 *',
  );
  await setCordoned(true);
  await create(m1, WRITER);
}

/** Returns the last status, or undefined if the step was missed. */
async function attempt(operations: Operations, { step, victim }: (typeof cases)[number]): Promise<string | undefined> {
  const [operation, name, during, command, bytes = 0] = step;
  const agents = await until(
    async () => inLab(/main\.js node /),
    (found) => found.length === 2,
    DEADLINE_MS,
  );
  const [servers, writers] = [inLab(/main\.js (host|gateway) |(redis|nats)-server /), inLab(WRITER_COMMAND)];
  const restics = () =>
    findBelow(agents, new RegExp(`^\\S*restic .* ${command} `)).filter((pid) => bytesWrittenBy(pid) >= bytes);
  const isDue = (): boolean => (command ? restics().length > 0 : name !== 'pause' || writers.some(isFrozen));
  let isHit = false;
  const result = await operations.run(operation, async (status) => {
    for (const endMs = Date.now() + DEADLINE_MS; !(during.test(status()) && isDue()); await pause(command ? 20 : 2)) {
      if (/^(Complete|Failed)/.test(status())) return;
      assert.ok(Date.now() < endMs, `the ${operation} is stuck at ${status()}`);
    }
    if (name === 'stop') await pause(300); // Until the volume is held.
    if (victim === 's3') await s3.restart();
    isHit = victim === 's3' || killAll(victim === 'restic' ? restics() : victim === 'agent' ? agents : servers);
  });
  if (!isHit) assert.match(result, /^Complete/);
  return isHit ? result : undefined;
}

async function runCases(operations: Operations): Promise<void> {
  await operations.awaitWrites();
  await setCordoned(false);
  assert.match(await operations.run('backup'), /^Complete/);
  for (const one of cases)
    await progress.step(one.name, async () => {
      let result: string | undefined;
      for (let count = 0; !result && count < ATTEMPTS_MAX; count++) result = await attempt(operations, one);
      assert.ok(result, 'the step was never seen');
      progress.print(`  ${result}`);
      if (!result.startsWith('Complete')) assert.match(await operations.run(one.step[0]), /^Complete/);
    });
  // This one also prunes what the interrupted moves have uploaded.
  assert.match(await operations.run('backup'), /^Complete/);
}

try {
  await progress.step('Installing two machines', install);
  const client = await clientOf(lab);
  await runCases(new Operations(lab, client)).finally(() => client.close());
} catch (error) {
  progress.print(`The last log lines:\n${lastLogLines(lab.machines)}`);
  throw error;
} finally {
  await s3.stop();
  await lab.stop();
}
