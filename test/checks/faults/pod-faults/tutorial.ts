/** Runs the manual's chaos tutorial as written. */
import { scriptOf } from '../../../harness/manual.js';
import { assertExit, type FaultLab } from './fault-lab.js';

const SECTIONS: readonly (readonly [heading: string, code: number, output: RegExp])[] = [
  ['Deploy an application', 0, /successfully rolled out/],
  ['Find the weakness', 1, /shop\/deployment\/web +Losing node[^]*Fix: run 2 replicas; spread/],
  ['Confirm it', 1, /isolate deployment\/web[^]*FAILED: .*0 of 1 pods are ready/],
  ['See what clients see', 1, /FAILED: .*failed for more than 10s/],
  ['Fix it', 0, /successfully rolled out/],
  ['Check the fix', 0, /^passed$[^]*^passed$/m],
  ['Clean up', 0, /deleted/],
];

export async function tutorial(lab: FaultLab): Promise<void> {
  for (const [heading, code, output] of SECTIONS) {
    const command = lab.shell(scriptOf('getting-started/find-a-weakness.md', heading));
    await assertExit(command, code, output);
    process.stdout.write(`\n## ${heading}\n${command.stdout}`);
  }
}
