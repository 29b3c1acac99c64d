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

/** Freezes a host until others own its shards, then resumes it, so that those shards have two owners. */
async function twoOwners({ cluster, diary }: RunScene): Promise<void> {
  const [first] = cluster.hosts;
  await diary.during(`SIGSTOP of ${first!.process.name} for ${frozenMs / 1_000} s`, async () => {
    first!.process.freeze();
    await pause(frozenMs);
    first!.process.thaw();
    await pause(togetherMs);
  });
}

/** Runs hosts that miss the loss of their shards, without fencing (`unfenced-host`) or with it (`blind-host`). */
export function runOfMutants(
  name: 'unfenced-host' | 'blind-host',
  seed: number,
  say: (line: string) => void,
): Promise<RunResult> {
  const size = { hosts: 2, gateways: 2, agents: 1, nodesPerAgent: 1 };
  const traffic = { writers: 8, names: 6, thinkMs: 30, recoveryMs: 5_000 };
  return chaosRun({ seed, size, traffic, hostHook: mutant(name), say }, twoOwners);
}
