/** Versions to roll out in a lab, and the checks that scenarios make on a rollout. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { describeRollout } from '../../../../cli/commands/fleet/rollout-view.js';
import { InstalledVersions } from '../../../../fleet/versions/installed-versions.js';
import { release } from '../../../../schemas/release.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { waitFor } from '../../../harness/deadlines.js';
import { anotherVersion } from '../../../harness/lab/another-version.js';
import { mustRunOn, runVersionOn } from '../../../harness/lab/machine-commands.js';

const DEADLINE_MS = 240_000;

type RolloutView = ReturnType<typeof describeRollout>;

export const dataOf = (machine: LabMachine): string => machine.fileIn('var/lib/troupe-machine');

export const selectedOn = (machine: LabMachine): string => new InstalledVersions(dataOf(machine)).selection!.current;

/** The current build as another version. `scripts` has JavaScript that runs first in some `troupe` commands. */
export function versionOf(version: string, scripts: Readonly<Record<string, string>> = {}): string {
  const root = anotherVersion({ ...release, version });
  const main = path.join(root, 'build', 'bundle', 'main.js');
  const first = Object.entries(scripts).map(
    ([command, script]) => `if (process.argv[2] === '${command}') { ${script} }`,
  );
  writeFileSync(main, [...first, readFileSync(main, 'utf8')].join('\n'));
  return root;
}

export async function startRollout(root: string, hub: LabMachine, ...flags: readonly string[]): Promise<void> {
  const { code, stderr } = await runVersionOn(root, hub, 'upgrade', 'workers', 'start', ...flags);
  assert.equal(code, 0, stderr);
}

/** Waits until the phase and the machines' states are as in `Halted m2=Failed m3=Pending`. */
export async function waitForRollout(hub: LabMachine, wanted: string): Promise<RolloutView> {
  for (const endMs = performance.now() + DEADLINE_MS; ; await pause(2_000)) {
    const view: RolloutView = JSON.parse(await mustRunOn(hub, 'upgrade', 'workers', '-o', 'json'));
    const machines = view.machines.map(({ name, state }) => `${name}=${state}`).toSorted();
    const seen = [view.phase, ...machines].join(' ');
    if (seen === wanted) return view;
    const isLost = view.phase === 'Halted' && !wanted.startsWith('Halted');
    if (isLost || performance.now() > endMs) assert.fail(`expected ${wanted}, but found ${JSON.stringify(view)}`);
  }
}

/** Polls often enough to interrupt a machine at a certain step. */
export const waitUntil = (what: string, condition: () => boolean): Promise<void> =>
  waitFor(condition, what, { withinMs: DEADLINE_MS, everyMs: 50 });
