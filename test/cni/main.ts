/** `npm run check:cni` runs clusters with `--network-plugin external`. The arguments select cases. */
import path from 'node:path';
import { Progress } from '../../server/process/progress.js';
import { ensureKubectl } from '../../tools/test-runner/test-kubectl.js';
import { newestContainerd } from '../containerd/newest-containerd.js';
import type { PlatformContext } from '../platforms/platform.js';
import { checkChained } from './chained.js';
import { checkSingleNode } from './single-node.js';
import { checkTwoMachines } from './two-machines.js';

const cases: Readonly<Record<string, (context: Omit<PlatformContext, 'note'>) => Promise<void>>> = {
  'single-node': async (context) => checkSingleNode(context, await newestContainerd(context)),
  chained: checkChained,
  'two-machines': checkTwoMachines,
};

async function main(names: readonly string[], progress: Progress): Promise<void> {
  if (process.getuid?.() !== 0) throw new Error('this check starts a lab, which requires root');
  const unknown = names.find((name) => !(name in cases));
  if (unknown !== undefined)
    throw new Error(`unknown case ${unknown}; valid names are ${Object.keys(cases).join(', ')}`);
  const kubectl = await ensureKubectl(path.resolve(import.meta.dirname, '..', '..', 'kubectl'), progress);
  if (kubectl.kind === 'absent') throw new Error(kubectl.reason);
  process.env['TROUPE_TEST_KUBECTL'] = kubectl.binary;
  for (const name of names.length > 0 ? names : Object.keys(cases)) {
    const teardowns: (() => unknown)[] = [];
    try {
      await cases[name]!({ progress, teardown: (undo) => void teardowns.unshift(undo) });
      progress.print(`${name} passed.`);
    } finally {
      for (const undo of teardowns) await undo();
    }
  }
}

await main(process.argv.slice(2), new Progress());
