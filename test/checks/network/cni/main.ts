/** `npm run check -- cni` runs clusters with `--network-plugin external`. The arguments select cases. */
import { Progress } from '../../../../server/process/progress.js';
import { selectParts } from '../../runner/parts.js';
import { newestContainerd } from '../../../harness/platforms/newest-containerd.js';
import type { PlatformContext } from '../../../harness/platforms/platform.js';
import { checkChained } from './chained.js';
import { checkSingleNode } from './single-node.js';
import { checkTwoMachines } from './two-machines.js';

const cases: Readonly<Record<string, (context: Omit<PlatformContext, 'note'>) => Promise<void>>> = {
  'single-node': async (context) => checkSingleNode(context, await newestContainerd(context)),
  chained: checkChained,
  'two-machines': checkTwoMachines,
};

async function main(names: readonly string[], progress: Progress): Promise<void> {
  for (const name of names) {
    const teardowns: (() => unknown)[] = [];
    try {
      await cases[name]!({ progress, teardown: (undo) => void teardowns.unshift(undo) });
      progress.print(`${name} passed.`);
    } finally {
      for (const undo of teardowns) await undo();
    }
  }
}

await main(selectParts(Object.keys(cases), process.argv.slice(2)), new Progress());
