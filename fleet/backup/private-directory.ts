import { mkdtempSync } from 'node:fs';
import type { Socket } from 'node:net';
import path from 'node:path';
import { startProgram } from '../../runtime/programs/start-program.js';

/** A child that dies with this process may still be creating files during the first attempt. */
const REMOVE_AT_EXIT = 'trap "" HUP INT TERM; read -r _; rm -rf -- "$0" || { sleep 1; rm -rf -- "$0"; }';

/** Creates a temporary directory with mode 0700 next to `file`. It is removed when this process exits or is killed. */
export function createPrivateDirectory(file: string): string {
  try {
    const directory = mkdtempSync(`${file}.`);
    const guard = startProgram('/bin/sh', ['-c', REMOVE_AT_EXIT, directory], {
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    guard.unref();
    (guard.stdin as Socket).unref();
    return directory;
  } catch (error) {
    throw new Error(`failed to create a file in ${path.dirname(file)}: ${(error as Error).message}`);
  }
}
