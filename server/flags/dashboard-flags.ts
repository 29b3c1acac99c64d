/** The flags of the dashboard. */
import { type Command, InvalidArgumentError, Option } from 'commander';

export interface LocalDashboardFlags {
  /** False with `--no-dashboard`. */
  readonly dashboard?: boolean;
  readonly dashboardPort?: number;
}

export function parsePort(text: string): number {
  if (!/^\d{1,5}$/.test(text) || Number(text) > 65_535) throw new InvalidArgumentError('Must be from 0 to 65535.');
  return Number(text);
}

export function withLocalDashboardFlags(command: Command): Command {
  return command
    .option(
      '--dashboard-port <port>',
      'Port of the dashboard on 127.0.0.1; 0 picks a free port (default: the last port used, else 6480 or the next free port)',
      parsePort,
    )
    .addOption(new Option('--no-dashboard', 'Do not serve the dashboard on 127.0.0.1').conflicts('dashboardPort'));
}

/** Maps each flag's name to its value, which is undefined or false if the flag was not given. */
export function dashboardFlagValues(flags: LocalDashboardFlags): Readonly<Record<string, unknown>> {
  return { '--no-dashboard': flags.dashboard === false, '--dashboard-port': flags.dashboardPort };
}
