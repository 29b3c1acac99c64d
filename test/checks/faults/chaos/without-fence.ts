/**
 * `npm run check -- chaos-fence` runs hosts that do not notice that they have lost their shards. With fencing there
 * must be no violation; without it, the checks must find one.
 */
import { fileURLToPath } from 'node:url';
import { setTimeout as pause } from 'node:timers/promises';
import { chaosRun, type RunResult, type RunScene } from './chaos-run.js';

const togetherMs = 8_000;
const mutant = (name: string) => fileURLToPath(new URL(`./mutants/${name}.js`, import.meta.url));

/**
 * Freezes a host until another owns its shards, then resumes it, so that those shards have two owners. It then finds
 * requests to create objects that the other host has since created and deleted. Only fencing stops a second creation.
 */
async function twoOwners({ cluster, diary, traffic }: RunScene): Promise<void> {
  const [first] = cluster.hosts;
  await first!.process.signal('SIGUSR2', 'blind from now on');
  await diary.during(`SIGSTOP of ${first!.process.name} until another host has taken over`, async () => {
    first!.process.freeze();
    await traffic.createAndDeleteInEachShard();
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
  const traffic = { writers: 6, names: 6, thinkMs: 150, recoveryMs: 5_000 };
  return chaosRun({ seed, size, traffic, hostHook: mutant(name), say }, twoOwners);
}
