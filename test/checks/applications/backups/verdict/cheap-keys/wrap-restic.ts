/**
 * `restic init` calibrates scrypt so that opening a repository takes half a second, which would be most of this check's
 * CPU time. So after each `init`, the key file is encrypted again with the lowest cost. All commands are the real restic's.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { shellWord } from '../../../../../../schemas/text/shell-word.js';

/** Returns a directory for TROUPE_RESTIC_DIR, which is deleted at exit. */
export function wrapRestic(executable: string): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-restic-'));
  process.once('exit', () => rmSync(directory, { recursive: true }));
  const restic = shellWord(executable);
  const lowerCost = [process.execPath, path.join(import.meta.dirname, 'main.js')].map(shellWord).join(' ');
  const script = `#!/bin/sh -e
case " $* " in
  *" init "*) ${restic} "$@"; exec ${lowerCost} ;;
  *) exec ${restic} "$@" ;;
esac
`;
  writeFileSync(path.join(directory, 'restic'), script, { mode: 0o755 });
  return directory;
}
