/**
 * Detects flags that npm consumed. In `npm run k delete pod x -n shop`, npm takes `-n` for itself, so the client would
 * delete in the wrong namespace. A lost `--dry-run` would likewise make real changes.
 */
import { spawnSync } from 'node:child_process';
import type { Command } from 'commander';
import { commandStart } from '../../server/process/command-line.js';

/** Not checked: users may have these in their npm configuration, and losing them only makes a command do less. */
const ignoredFlags = ['--force', '--all'];

/** Returns an error message if npm consumed one of the command's flags. npm exports those as `npm_config_NAME`. */
export function checkNpmFlags(
  command: Command | undefined,
  environment: NodeJS.ProcessEnv,
  start = commandStart('k'),
): string | undefined {
  if (!command || !['k', 'troupe'].includes(environment['npm_lifecycle_event'] ?? '')) return undefined;
  const isConsumed = (flag: string) =>
    environment[`npm_config_${flag.replace(/^-+/, '').replaceAll('-', '_').toLowerCase()}`] !== undefined;
  const flags = command.options.flatMap(({ short, long }) => [short, long]).filter((flag) => flag !== undefined);
  const lost = flags.filter((flag) => !ignoredFlags.includes(flag) && isConsumed(flag));
  if (consumedNamespaceFlag(environment)) lost.unshift('-n');
  if (lost.length === 0) return undefined;
  return `npm consumed ${lost.join(' ')}, so nothing was done: put -- first, as in ${start} ${command.name()} …`;
}

/**
 * npm reads `-n` as `--yes=false`. That value may also come from npm's configuration, which is checked to rule it out.
 */
function consumedNamespaceFlag({ npm_config_yes: yes, ...environment }: NodeJS.ProcessEnv): boolean {
  if (yes !== '') return false;
  const { stdout } = spawnSync('npm', ['config', 'get', 'yes'], { env: environment, encoding: 'utf8' });
  return !stdout?.startsWith('false');
}
