/** Starts a lab for a check, and removes it however the check ends. */
import path from 'node:path';
import { Lab, type LabOptions } from '../../../tools/lab/lab.js';
import { Progress } from '../../../server/process/progress.js';
import { ensureKubectl } from '../../../tools/test-runner/test-kubectl.js';
import { ensureServer } from '../../../tools/test-runner/test-servers.js';

const buildFolder = path.resolve(import.meta.dirname, '../../..');

/** Sets exit code 1 if the check returns false or rejects. */
export async function checkInLab(
  machines: number,
  check: (lab: Lab, progress: Progress) => Promise<boolean>,
  options: Partial<LabOptions> = {},
): Promise<void> {
  const progress = new Progress();
  try {
    if (!(await run(machines, check, options, progress))) process.exitCode = 1;
  } catch (error) {
    progress.print(`troupe: ${process.env['TROUPE_DEBUG'] ? (error as Error).stack : (error as Error).message}`);
    process.exitCode = 1;
  }
}

async function run(
  machines: number,
  check: Parameters<typeof checkInLab>[1],
  options: Partial<LabOptions>,
  progress: Progress,
): Promise<boolean> {
  if (process.getuid?.() !== 0) throw new Error('this check starts a lab, which requires root');
  const [nats, redis] = [await findServer('nats-server', progress), await findServer('redis-server', progress)];
  const kubectl = await ensureKubectl(path.join(buildFolder, 'kubectl'), progress);
  if (kubectl.kind === 'absent') throw new Error(kubectl.reason);
  process.env['TROUPE_TEST_KUBECTL'] = kubectl.binary;
  const lab = await Lab.start({ machines, nats, redis, onPowerChange: () => {}, ...options });
  try {
    await lab.ready(progress);
    return await check(lab, progress);
  } finally {
    await lab.stop();
  }
}

/** Returns the path of a server, which is fetched if the machine lacks it. */
export async function findServer(program: string, progress: Progress): Promise<string> {
  const found = await ensureServer(program, path.join(buildFolder, program), progress);
  if (found.kind === 'found') return found.binary;
  throw new Error(found.reason);
}
