/** `--stall-limit` and `--no-controllers` (docs/troubleshooting.md#an-object-stalls-the-control-plane). */
import { type Command, InvalidArgumentError } from 'commander';
import { durationMs } from '../process/durations.js';

export interface StallLimitFlag {
  readonly stallLimit?: string | undefined;
}

export interface ContainmentFlags extends StallLimitFlag {
  readonly controllers?: boolean | undefined;
}

const DEFAULT_LIMIT = '10s';
const LIMIT_MIN_MS = 1_000;

export const withStallLimit = (command: Command): Command =>
  command.option(
    '--stall-limit <duration>',
    `CPU time for which one request or object may block the process before it restarts, or off (default: ${DEFAULT_LIMIT})`,
    (stallLimit) => {
      if (stallLimit === 'off' || durationMs(stallLimit) >= LIMIT_MIN_MS) return stallLimit;
      throw new InvalidArgumentError('Must be at least 1s, or off.');
    },
  );

export const withContainmentFlags = (command: Command): Command =>
  withStallLimit(command).option(
    '--no-controllers',
    'Run no controllers and no scheduler, so that an object which stops them can be deleted',
  );

/** Returns 0 for `off`. */
export const parseStallLimitMs = ({ stallLimit = DEFAULT_LIMIT }: StallLimitFlag): number =>
  stallLimit === 'off' ? 0 : durationMs(stallLimit);
