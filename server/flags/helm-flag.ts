/** `--helm`, for every command that runs controllers. */
import type { Command } from 'commander';
import { parseDirectory } from './shared-flags.js';

export interface HelmFlag {
  readonly helm?: string | undefined;
}

/** The placeholder is not `<file>`, which would make a fleet copy the executable to its machines. */
export const withHelmFlag = (command: Command): Command =>
  command.option(
    '--helm <path>',
    'Helm 4 executable that installs HelmCharts (default: a downloaded or packaged copy, or the one on the PATH)',
    parseDirectory,
  );
