/** The files that a rehearsal writes. Each function throws a one-line Error. */
import { accessSync, constants, existsSync, lstatSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../../../runtime/process/atomic-file.js';
import { stderr } from '../../../../server/process/terminal.js';
import { userDirectory } from '../../../user-directory.js';

export const resolve = (file: string): string => path.resolve(userDirectory(), file);

const realPathOf = (file: string): string => (existsSync(resolve(file)) ? realpathSync(resolve(file)) : resolve(file));

/** Call it first, so that a mistyped name costs neither a long simulation nor an input file. */
export function checkOutputs(outputs: readonly (string | undefined)[], inputs: readonly (string | undefined)[]): void {
  const used = new Set(inputs.filter((file) => file !== undefined).map(realPathOf));
  for (const file of outputs.filter((it) => it !== undefined))
    writing(file, (where) => {
      // The rename would replace a device or a link, such as /dev/stdout.
      if (file === '-' || lstatSync(where, { throwIfNoEntry: false })?.isFile() === false)
        throw new Error('it is not a regular file');
      if (used.has(realPathOf(file))) throw new Error('another argument names the same file');
      if (!existsSync(path.dirname(where))) throw new Error('its directory does not exist');
      accessSync(path.dirname(where), constants.W_OK);
      used.add(realPathOf(file));
    });
}

export function write(file: string, text: string): void {
  writing(file, (where) => writeFileAtomicSync(where, text, 0o644));
  stderr.line(`Wrote ${file}.`);
}

function writing(file: string, work: (where: string) => void): void {
  try {
    work(resolve(file));
  } catch (error) {
    throw new Error(`failed to write ${file}: ${(error as Error).message}`);
  }
}
