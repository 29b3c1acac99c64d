/** `troupe chaos run`: executes a seeded plan or experiment against a running cluster, and prints a report. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { userDirectory } from '../../user-directory.js';
import { ClusterClient } from '../../../client/cluster-client.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { Progress } from '../../../server/process/progress.js';
import { type AdminOptions, connectAdmin, jsonLinesOf } from '../../../server/admin/cluster-admin.js';
import { needsClient } from '../../../chaos/actions.js';
import { ApiOutage } from '../../../chaos/api-outage.js';
import { ChaosError } from '../../../chaos/chaos-error.js';
import { ChaosRun } from '../../../chaos/chaos-run.js';
import { DownNodes } from '../../../chaos/down-nodes.js';
import { handleInterrupt } from '../../../chaos/interrupt.js';
import { actionsOf, type Plan, parsePlan } from '../../../chaos/plan.js';
import { PodFaults } from '../../../chaos/pod-faults.js';
import type { RunRecorder } from '../../../chaos/record/run-recorder.js';
import { startRecording } from '../../../chaos/record/start-recording.js';
import { exitCodeOf, reportLines } from '../../../chaos/report.js';
import { createProbes } from '../../../chaos/steady-state/probes.js';
import { stderr, stdout } from '../../../server/process/terminal.js';

export interface RunOptions extends AdminOptions {
  readonly plan?: string;
  readonly seed?: number;
  readonly keepRecords: number;
  readonly output?: 'json';
}

/** Sets the process's exit code. */
export async function run(file: string | undefined, options: RunOptions): Promise<void> {
  const plan = parsePlan(contents(planFile(file, options.plan)));
  const admin = await connectAdmin(options);
  const progress = new Progress();
  const interrupt = handleInterrupt(progress);
  let client: ClusterClient | undefined;
  let recorder: RunRecorder | undefined;
  try {
    client = await clientFor(options, plan, progress);
    const namespace = plan.namespace ?? client?.namespace ?? 'default';
    const clock = new SystemClock();
    const [outage, downNodes] = [new ApiOutage(admin, clock), new DownNodes(clock)];
    const podFaults = client && new PodFaults(client, namespace, clock, outage.retry);
    const isDown = (pod: Pod): boolean => podFaults!.isDown(pod) || downNodes.isDown(pod);
    const probes =
      plan.steadyState && (await createProbes(plan.steadyState, client!, namespace, isDown, outage.excuses));
    const seed = options.seed ?? plan.seed ?? Math.floor(Math.random() * 2 ** 31);
    const print = (line: string): void => void stderr.line(line);
    const isOverNats = options.bus !== undefined;
    if (probes && options.keepRecords > 0)
      recorder = startRecording({ name: plan.name, seed }, probes, client!, namespace, options.keepRecords);
    const timeline = recorder?.timeline;
    const deps = { admin, isOverNats, client, podFaults, outage, downNodes, namespace, probes, timeline, print };
    const report = await new ChaosRun(plan, seed, deps, interrupt.signal).run();
    if (report.experiment) timeline?.finish(report.experiment);
    const lines = options.output === 'json' ? jsonLinesOf(report) : ['', ...reportLines(report)];
    stdout.lines(lines);
    process.exitCode = exitCodeOf(report);
  } finally {
    await recorder?.stop();
    interrupt.stop();
    client?.close();
    await admin.close();
  }
}

/** Returns undefined if the plan needs no API, or has only a load and `--bus` is given without a kubeconfig. */
async function clientFor(options: RunOptions, plan: Plan, progress: Progress): Promise<ClusterClient | undefined> {
  if (plan.steadyState || actionsOf(plan).some(needsClient))
    return ClusterClient.connect(options, { retry: 'throttled' });
  if (plan.writesPerSecond === 0) return undefined;
  if (options.bus === undefined || options.kubeconfig || options.data || options.context || process.env['KUBECONFIG'])
    return ClusterClient.connect(options, { retry: 'throttled' });
  progress.print('Without --kubeconfig, no load is generated and only shard ownership is checked.');
  return undefined;
}

function planFile(argument: string | undefined, flag: string | undefined): string {
  if (argument !== undefined && flag !== undefined)
    throw new ChaosError('a run has one plan: remove --plan or the argument');
  const file = argument ?? flag;
  if (file === undefined) throw new ChaosError('the plan is missing: write `troupe chaos run FILE`');
  return file;
}

function contents(file: string): Uint8Array {
  try {
    const own = path.resolve(userDirectory(), file);
    return readFileSync(existsSync(own) ? own : file);
  } catch (error) {
    throw new ChaosError(`failed to read the plan ${file}: ${(error as Error).message}`);
  }
}
