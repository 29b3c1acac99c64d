/** Runs the manual's chaos tutorial as written. */
import { scriptOf } from '../../../harness/manual.js';
import { WEAKNESS_PAGE, WEAKNESS_SECTIONS } from '../../../harness/weakness-tutorial.js';
import { assertExit, type FaultLab } from './fault-lab.js';

export async function tutorial(lab: FaultLab): Promise<void> {
  for (const [heading, code, output] of WEAKNESS_SECTIONS) {
    const command = lab.shell(scriptOf(WEAKNESS_PAGE, heading));
    await assertExit(command, code, output);
    process.stdout.write(`\n## ${heading}\n${command.stdout}`);
  }
}
