/**
 * `npm run check:chaos-fence` runs hosts that do not notice that they have lost their shards. With fencing there must
 * be no violation; without it, the checks must find one.
 */
import { fileURLToPath } from 'node:url';
import { setTimeout as pause } from 'node:timers/promises';
import { chaosRun, type RunResult, type RunScene } from './chaos-run.js';

const frozenMs = 4_000;
const togetherMs = 8_000;
const mutant = (name: string) => fileURLToPath(new URL(`./mutants/${name}.js`, import.meta.url));

/** Frozen until others own its shards, and then one of two owners. */
async function twoOwners({ cluster, diary }: RunScene): Promise<void> {
  const [first] = cluster.hosts;
  await diary.during(`SIGSTOP of ${first!.process.name} for ${frozenMs / 1_000} s`, async () => {
    first!.process.freeze();
    await pause(frozenMs);
    first!.process.thaw();
    await pause(togetherMs);
  });
}

/** Of hosts without the fence, or of blind ones that have it. */
export function runOfMutants(
  name: 'unfenced-host' | 'blind-host',
  seed: number,
  say: (line: string) => void,
): Promise<RunResult> {
  const size = { hosts: 2, gateways: 2, agents: 1, nodesPerAgent: 1 };
  const traffic = { writers: 8, names: 6, thinkMs: 30, recoveryMs: 5_000 };
  return chaosRun({ seed, size, traffic, hostHook: mutant(name), say }, twoOwners);
}
