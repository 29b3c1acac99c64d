/**
 * `npm run check -- edge-fleets SCENARIO…` tests workers at a remote site whose uplink is cut, delayed, throttled or
 * lossy. Each file in `scenarios/` exports one scenario, named after the file. Without a name, all scenarios run.
 */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { Progress } from '../../../../server/process/progress.js';
import { BareLab } from '../../../../tools/lab/bare-lab.js';
import { Uplink } from '../../../../tools/lab/uplink.js';
import { selectParts } from '../../runner/parts.js';
import { lastLogLines } from '../../../harness/lab/machine-commands.js';
import type { EdgeScenario } from './edge-lab.js';

const known = readdirSync(path.join(import.meta.dirname, 'scenarios')).flatMap(
  (file) => /^(.+)\.js$/.exec(file)?.[1] ?? [],
);

async function main(given: readonly string[]): Promise<void> {
  const progress = new Progress();
  const words = given.map((word) => word.split(':'));
  for (const name of new Set(
    selectParts(
      known,
      words.map(([first]) => first!),
    ),
  )) {
    const { scenario }: { scenario: EdgeScenario } = await import(`./scenarios/${name}.js`);
    const parts = words.flatMap(([first, list]) => (first === name && list ? list.split(',') : []));
    await run(name, scenario, selectParts(scenario.parts ?? [], parts), progress);
  }
}

async function run(name: string, scenario: EdgeScenario, parts: readonly string[], progress: Progress): Promise<void> {
  const { hubMachines = 1, remoteMachines, hasEngine } = scenario;
  const lab = await BareLab.start({
    machines: hubMachines + remoteMachines,
    siteMachines: remoteMachines,
    isCloud: true,
    hasEngine,
    onPowerChange: () => {},
  });
  let uplink: Uplink | undefined;
  try {
    await lab.ready();
    const [hub, remote] = [lab.machines[0], lab.machines.slice(hubMachines)];
    uplink = await Uplink.start(lab.network, remote);
    const edge = { lab, hub: hub!, remote, uplink, progress, parts };
    await progress.step(name, () => scenario.run(edge));
  } catch (error) {
    progress.print(`${name} failed. The last log lines:\n${lastLogLines(lab.machines)}`);
    throw error;
  } finally {
    uplink?.stop();
    await lab.stop();
  }
}

await main(process.argv.slice(2));
