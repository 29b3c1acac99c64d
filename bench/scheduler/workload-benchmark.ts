/** Runs each workload at each node count, with a new process per round, and reports the median. */
import { median } from '../harness/distribution.js';
import { Subprocess } from '../harness/subprocess.js';
import { type Figure, ms, perSecond } from '../harness/report.js';
import { type BenchOptions, subprocessFlags } from './options.js';
import type { WorkloadResult, WorkloadRun } from './run-workload.js';
import { type Workload, workloads } from './workloads.js';

export async function workloadBenchmark(
  options: BenchOptions,
  say: (text: string) => void,
): Promise<readonly Figure[]> {
  const chosen = workloads.filter(({ name }) => options.workload?.includes(name) ?? true);
  const figures: Figure[] = [];
  for (const workload of chosen)
    for (const nodes of options.nodes) figures.push(await figureOf(workload, nodes, options, say));
  return figures;
}

/** A failed workload is reported as failed and does not stop the others. */
async function figureOf(
  workload: Workload,
  nodes: number,
  options: BenchOptions,
  say: (text: string) => void,
): Promise<Figure> {
  const { isQuick } = options;
  const name = `${workload.name}, ${(isQuick ? nodes / 10 : nodes).toLocaleString('en-US')} nodes`;
  const results: WorkloadResult[] = [];
  try {
    for (let round = 1; round <= options.rounds; round++) {
      const result = await roundOf({ workload: workload.name, nodes, isQuick });
      results.push(result);
      say(
        `${name}, round ${round}: ${perSecond(result.perSecond, 'pods')}, ${Math.round(result.cpuMicros)} µs of CPU per pod, p99 ${ms(result.latencyMs.p99)}`,
      );
    }
  } catch (error) {
    const why = (error as Error).message.split('\n')[0]!;
    say(`${name}: ${why}`);
    return { name, value: 'failed', note: why };
  }
  const { aim, floor } = workload;
  const rate = median(results.map((result) => result.perSecond));
  return {
    name,
    value: perSecond(rate, 'pods'),
    ...(floor !== undefined && { limit: `${floor} kube-scheduler` }),
    p50: ms(median(results.map(({ latencyMs }) => latencyMs.p50))),
    p99: ms(median(results.map(({ latencyMs }) => latencyMs.p99))),
    note: [
      `${results[0]!.pods} pods`,
      `${Math.round(median(results.map(({ cpuMicros }) => cpuMicros)))} µs of CPU per pod`,
      ...(aim === undefined ? [] : [`target ${aim.toLocaleString('en-US')}`]),
    ].join(', '),
  };
}

/** Runs one round in a subprocess. */
export async function roundOf(run: WorkloadRun): Promise<WorkloadResult> {
  const program = Subprocess.start('scheduler/run-workload', subprocessFlags());
  try {
    const result = await program.ask<WorkloadResult>(run);
    await program.end();
    return result;
  } finally {
    await program.stop();
  }
}
