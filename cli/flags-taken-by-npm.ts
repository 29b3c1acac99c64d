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
  const flags = command.options.filter(
    ({ long }) =>
      long && !ofNpm.includes(long) && environment[`npm_config_${long.slice(2).replaceAll('-', '_')}`] !== undefined,
  );
  if (flags.length === 0) return undefined;
  const usage = flags.map(({ flags: text }) => text.replace(/^-\w, /, '')).join(' ');
  const taken = flags.map(({ long }) => long).join(' ');
  return `npm consumed ${taken}: put -- before Troupe's flags, as in ${commandLine(command.name())} -- ${usage}`;
}
