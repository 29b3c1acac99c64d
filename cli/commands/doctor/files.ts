/** Checks that files with keys are readable only by their owner. */
import { statSync } from 'node:fs';
import { displayPath } from '../../../server/process/command-line.js';
import { bad, type Finding, ok } from '../../../schemas/findings/finding.js';
import { shellWord } from '../../../schemas/text/shell-word.js';

const groupAndOtherBits = 0o077;

/** Returns undefined if the file does not exist, or on Windows, which has no file modes. */
export function modeFinding(about: string, file: string): Finding | undefined {
  const stat = statSync(file, { throwIfNoEntry: false });
  if (!stat || process.platform === 'win32') return undefined;
  const mode = stat.mode & 0o777;
  const shown = displayPath(file);
  if ((mode & groupAndOtherBits) === 0) return ok(about, `only the owner can read ${shown}`);
  const closed = (stat.isDirectory() ? 0o700 : 0o600).toString(8);
  return bad(
    about,
    `${shown} has mode ${mode.toString(8)}, so other users can read it`,
    `chmod ${closed} ${shellWord(shown)}`,
  );
}
