/** Keeps a process from starting in a `./.troupe` that another user has prepared, with settings that name programs. */
import { existsSync } from 'node:fs';
import type { Command } from 'commander';

/** For a command whose `--data` defaults to `./.troupe`, or to a directory in it. */
export function guardDefaultDirectory(command: Command): Command {
  return command.hook('preAction', async () => {
    if (command.getOptionValueSource('data') !== 'default' || !existsSync('.troupe')) return;
    const { requireDefaultDirectory } = await import('../../client/find-cluster.js');
    requireDefaultDirectory();
  });
}
