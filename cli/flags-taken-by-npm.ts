/** `npm start --demo` gives `--demo` to npm and not to Troupe, which would start without it and say nothing. */
import type { Command } from 'commander';
import { commandLine } from '../server/process/command-line.js';

/** npm has a flag of this name itself, which may also come from its configuration. */
const ofNpm = ['--yes'];

/** What to say, or nothing. npm hands such flags on as `npm_config_NAME`. */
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
  const asked = flags.map(({ flags: text }) => text.replace(/^-\w, /, '')).join(' ');
  const taken = flags.map(({ long }) => long).join(' ');
  return `npm took ${taken} for itself: put -- before Troupe's own flags, as in ${commandLine(command.name())} -- ${asked}`;
}
