/** Changes a file that other programs change, too: under kubectl's lock, and as a whole or not at all. */
import { closeSync, openSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { decodeText } from '../../schemas/encoding/yaml/decode-text.js';

const lockTriesMax = 60;
const lockPauseMs = 50;
const ownerOnly = 0o600;

/** `change` gets the text, empty where there is no file. Links, owner and rights stay. Throws what `change` throws, and an Error of one line where another program keeps the lock. */
export async function changeFile(file: string, change: (text: string) => string): Promise<void> {
  const lock = `${file}.lock`;
  await take(lock);
  try {
    const target = realPath(file);
    const before = statSync(target, { throwIfNoEntry: false });
    const text = change(before ? readText(target) : '');
    const owner = process.getuid?.() === 0 ? before : undefined;
    writeFileAtomicSync(target, text, before ? before.mode & 0o777 : ownerOnly, owner);
  } finally {
    rmSync(lock, { force: true });
  }
}

/** In every encoding that kubectl reads. Throws an Error of one line that names the file. */
export function readText(file: string): string {
  const bytes = readFileSync(file);
  try {
    return decodeText(bytes);
  } catch (error) {
    throw new Error(`${file} can't be read: ${(error as Error).message}`, { cause: error });
  }
}

async function take(lock: string): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      return closeSync(openSync(lock, 'wx', ownerOnly));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
      if (tries === lockTriesMax)
        throw new Error(`${lock} is there: another program changes that file, or has left it`);
    }
    await pause(lockPauseMs);
  }
}

function realPath(file: string): string {
  try {
    return realpathSync(file);
  } catch {
    return file;
  }
}
