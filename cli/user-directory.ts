/** The directory in which the user typed the command. npm runs scripts in the package's directory. */
export const userDirectory = (): string =>
  (process.env['npm_command'] === 'run' || process.env['npm_command'] === 'run-script') &&
  process.env['npm_lifecycle_event'] === 'troupe'
    ? (process.env['INIT_CWD'] ?? process.cwd())
    : process.cwd();
