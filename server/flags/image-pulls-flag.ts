/** `--max-concurrent-image-pulls`, for every command that runs controllers. */
import type { Command } from 'commander';
import { integerUpTo } from './shared-flags.js';

export interface ImagePullsFlag {
  readonly maxConcurrentImagePulls?: number | undefined;
}

/** More than any fleet has pods that wait for an image. */
const PULLS_MAX = 1_000_000;

export const withImagePulls = (command: Command): Command =>
  command.option(
    '--max-concurrent-image-pulls <count>',
    'Number of pods in all sites that may pull new images at once before they are replaced (default: 50)',
    integerUpTo(PULLS_MAX),
  );
