/**
 * Under writes through each healthy gateway, machines of every role join, a dead one is replaced, and the first one
 * changes its address. No process of a healthy machine may restart, and no acknowledged write may be lost. The longest
 * pause of each step is printed.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { sharedApiAddress, sharedStoreAddress } from '../../../../tools/lab/addresses.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { mustRunOn, parseJoinToken } from '../../../harness/lab/machine-commands.js';
import { runsPod } from '../../../harness/lab/clocks.js';
import { MachineWriter } from './machine-writer.js';
import { renumber } from './new-address.js';
import { cutPower, type Scenario, simulated } from '../../../harness/lab/scenario.js';

type SixMachines = [LabMachine, LabMachine, LabMachine, LabMachine, LabMachine, LabMachine];

/** The names of the processes that the machine's supervisor has started, once for each start. */
function startsOn(machine: LabMachine): readonly string[] {
  const log = readFileSync(machine.fileIn('var/lib/troupe-machine/run.log'), 'utf8');
  return [...log.matchAll(/^(\S+): starting$/gm)].map(([, name]) => name!);
}

export const repairs: Scenario = async (lab, progress) => {
  const [m1, m2, m3, worker, nonVoting, spare] = lab.machines as SixMachines;
  const writers = new Map<LabMachine, MachineWriter>();
  const startsBefore = new Map<LabMachine, readonly string[]>();

  const watch = async (machine: LabMachine): Promise<void> => {
    startsBefore.set(machine, startsOn(machine));
    if (machine !== worker) writers.set(machine, await MachineWriter.start(machine));
  };
  const forget = (machine: LabMachine): void => {
    writers.get(machine)?.stop();
    writers.delete(machine);
    startsBefore.delete(machine);
  };
  const measure = async (title: string, work: () => Promise<unknown>): Promise<void> => {
    await work();
    const pauses = [...writers].map(async ([{ plan }, writer]) => {
      const { lost, pauseMs } = await writer.look();
      assert.deepEqual(lost, [], `${title}: writes through ${plan.name} were lost`);
      return `${(pauseMs / 1000).toFixed(1)} s through ${plan.name}`;
    });
    progress.print(`  ${title}: the longest pause was ${(await Promise.all(pauses)).join(', ')}`);
    for (const [machine, before] of startsBefore) {
      const starts = startsOn(machine);
      const restarted = starts.slice(before.length).filter((name) => before.includes(name));
      assert.deepEqual(restarted, [], `${title}: processes restarted on ${machine.plan.name}`);
      startsBefore.set(machine, starts);
    }
  };
  const join = async (machine: LabMachine, tokenWords: readonly string[], ...flags: string[]): Promise<void> => {
    const token = parseJoinToken(await mustRunOn(m1, 'machines', ...tokenWords));
    await mustRunOn(machine, 'join', token, ...simulated, ...flags);
  };
  /** `uncordon` returns once the node has a full copy of the store. */
  const waitForCopy = ({ plan }: LabMachine): Promise<void> =>
    eventually(async () => void (await mustRunOn(m2, 'machines', 'uncordon', plan.name)));

  try {
    const addresses = lab.isCloud ? [] : ['--store-address', sharedStoreAddress, '--api-address', sharedApiAddress];
    await mustRunOn(m1, 'init', ...addresses, ...simulated);
    await watch(m1);
    await measure('a worker joins', () => join(worker, ['token']));
    await watch(worker);
    await measure('a non-voting node joins', () => join(nonVoting, ['token', '--non-voting'], '--hosts', '1'));
    await watch(nonVoting);
    await measure('the second control-plane node joins', () => join(m2, ['token', '--control']));
    await watch(m2);
    await measure('the third control-plane node joins', () =>
      join(m3, ['token', '--control']).then(() => waitForCopy(m3)),
    );
    await measure('for comparison, it loses power', async () => {
      cutPower(m3);
      await runsPod(m1, `${worker.plan.name}-1`, 'after-loss');
    });
    await measure('it is replaced at another address', () =>
      join(spare, ['replace', 'm3']).then(() => waitForCopy(spare)),
    );
    await watch(spare);
    forget(m1);
    await measure('the Redis primary changes its address', async () => {
      renumber(lab, m1, 11);
      await mustRunOn(m1, 'change-address');
      await waitForCopy(m1);
    });
    // The worker and the non-voting node started with only the first address of m1. They must now use the later ones.
    forget(m2);
    await measure('for comparison, the second node loses power', async () => {
      cutPower(m2);
      await eventually(() => runsPod(spare, `${worker.plan.name}-1`, `after-move-${Date.now()}`));
    });
  } finally {
    for (const writer of writers.values()) writer.stop();
  }
};
