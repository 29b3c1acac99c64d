/** Memory per node in a bidder. */
import { Subprocess } from '../harness/subprocess.js';
import type { Figure } from '../harness/report.js';
import { subprocessFlags } from './options.js';
import type { NodeMemoryRun } from './node-memory.js';

const run: NodeMemoryRun = { nodes: 10_000 };

export async function memoryBenchmark(): Promise<readonly Figure[]> {
  const program = Subprocess.start('scheduler/node-memory', subprocessFlags());
  try {
    const bytes = await program.ask<number>(run);
    await program.end();
    return [
      {
        name: 'Bidder memory per node with 50 images',
        value: `${Math.round(bytes)} bytes`,
        note: 'target: under 4 kB',
      },
    ];
  } finally {
    await program.stop();
  }
}
