/** Has a child process write the files of a cluster snapshot. */
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { awaitProgram } from '../../../runtime/programs/await-program.js';
import { startProgram } from '../../../runtime/programs/start-program.js';
import type { JobContext } from './job-context.js';
import { locateCluster } from './locate-cluster.js';
import { OOM_SCORES, setOomScore } from '../../../server/process/oom-scores.js';

/** The child keeps the exported files until its input closes, so they never outlive the agent. */
export async function withExport<T>(context: JobContext, work: (directory: string) => Promise<T>): Promise<T> {
  const { data, fleet } = locateCluster(context);
  context.signal.throwIfAborted();
  const args = [process.argv[1]!, 'backup', 'export-for-agent', ...(fleet ? ['--fleet', fleet] : ['--data', data])];
  const child = startProgram(process.execPath, [...process.execArgv, ...args], { cwd: '/' });
  setOomScore(child.pid, OOM_SCORES.task);
  const closed = awaitProgram(child);
  await once(child, 'spawn');
  const stop = () => void child.stdin.destroy();
  context.signal.addEventListener('abort', stop);
  try {
    const printed = await Promise.race([once(createInterface(child.stdout), 'line'), closed.then(() => undefined)]);
    const result = printed && (await work(printed[0]));
    stop();
    // If the child was killed, its files vanished while they were read.
    const { code, stderr } = await closed;
    if (code === 0 && result) return result;
    throw new Error(
      `failed to copy the cluster's objects: ${/^troupe: (.*)/m.exec(stderr)?.[1] ?? 'the process was killed'}`,
    );
  } finally {
    context.signal.removeEventListener('abort', stop);
    stop();
    await closed;
  }
}
