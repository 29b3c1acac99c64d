/**
 * Detects flags that npm consumed: `npm start --demo` passes `--demo` to npm, and Troupe would silently start without
 * it.
 */
import type { Command } from 'commander';
import { commandLine } from '../server/process/command-line.js';

/** npm has its own flag of this name, which may also come from its configuration. */
const ofNpm = ['--yes'];

/** Returns a warning, or undefined. npm exposes the flags it consumed as `npm_config_NAME`. */
export function flagsTakenByNpm(
  command: Command | undefined,
  environment: Readonly<Record<string, string | undefined>>,
): string | undefined {
  if (!command || environment['npm_lifecycle_event'] === undefined) return undefined;
  const isConsumed = (flag = '') =>
    flag.startsWith('--') &&
    !ofNpm.includes(flag) &&
    environment[`npm_config_${flag.slice(2).replaceAll('-', '_')}`] !== undefined;
  // Commander stores an alias such as `--data-dir` as the short flag.
  const flags = command.options.filter(({ long, short }) => isConsumed(long) || isConsumed(short));
  if (flags.length === 0) return undefined;
  const usage = flags.map(({ flags: text }) => text.replace(/^\S+, /, '')).join(' ');
  const taken = flags.map(({ long, short }) => (isConsumed(long) ? long : short)).join(' ');
  return `npm consumed ${taken}: put -- before Troupe's flags, as in ${commandLine(command.name())} -- ${usage}`;
}
