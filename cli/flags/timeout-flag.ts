/** The flag `--timeout` of the commands that wait for a rollout. */
import { InvalidArgumentError, Option } from 'commander';
import { parseDurationMs } from '../../schemas/go/duration.js';

function parseTimeout(text: string): number {
  const ms = parseDurationMs(text) ?? 0;
  if (ms <= 0) throw new InvalidArgumentError('Use a duration such as 90s or 10m.');
  return ms;
}

/** Longer than Helm's own 5 minutes, so that Helm's error is shown. */
export const timeoutOption = () =>
  new Option('--timeout <duration>', 'How long to wait').argParser(parseTimeout).default(600_000, '10m');
