/** `--fast-replacement`, for every command that runs controllers. */
import { type Command, Option } from 'commander';
import type { FastReplacement } from '../../schemas/kinds/core/node-failure.js';

export interface FastReplacementFlag {
  readonly fastReplacement?: FastReplacement | undefined;
}

export const withFastReplacement = (command: Command): Command =>
  command.addOption(
    new Option(
      '--fast-replacement <switch>',
      "Replace a dead node's stateless pods after seconds instead of five minutes (default: the last value; on in a new cluster)",
    ).choices(['on', 'off']),
  );
