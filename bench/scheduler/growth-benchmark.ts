/** Compares SchedulingBasic on 5,000 and 50,000 nodes. */
import { median } from '../harness/distribution.js';
import { type Figure, perSecond } from '../harness/report.js';
import type { BenchOptions } from './options.js';
import { roundOf } from './workload-benchmark.js';

const [SMALL, LARGE] = [5_000, 50_000];

export async function growthBenchmark(options: BenchOptions, say: (text: string) => void): Promise<readonly Figure[]> {
  const { isQuick } = options;
  const rates: [number[], number[]] = [[], []];
  for (let round = 1; round <= options.rounds; round++) {
    for (const [i, nodes] of [SMALL, LARGE].entries()) {
      const { perSecond: rate, cpuMicros } = await roundOf({ workload: 'SchedulingBasic', nodes, isQuick });
      rates[i]!.push(rate);
      say(`${nodes} nodes, round ${round}: ${perSecond(rate, 'pods')}, ${Math.round(cpuMicros)} µs of CPU per pod`);
    }
  }
  const [small, large] = rates;
  return [
    {
      name: 'SchedulingBasic, 50,000 nodes',
      value: perSecond(median(large), 'pods'),
      limit: `${perSecond(median(small), 'pods')} at 5,000`,
      ratio: median(large.map((rate, i) => rate / small[i]!)),
      note: 'target: at least 0.70',
    },
  ];
}
