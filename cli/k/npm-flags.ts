/** `npm run k delete pod x -n shop` gives `-n` to npm. The client would delete in another namespace, or in earnest where `--dry-run` was meant. */
import { spawnSync } from 'node:child_process';
import type { Command } from 'commander';
import { commandStart } from '../command-line.js';

/** People have these in npm's configuration, too, and a command does less without them. */
const ignoredFlags = ['--force', '--all'];

/** Why the command must not run, or nothing. npm hands what it took on as `npm_config_NAME`. */
export function checkNpmFlags(command: Command | undefined, environment: NodeJS.ProcessEnv): string | undefined {
  if (!command || !['k', 'troupe'].includes(environment['npm_lifecycle_event'] ?? '')) return undefined;
  const isConsumed = (flag: string) =>
    environment[`npm_config_${flag.replace(/^-+/, '').replaceAll('-', '_').toLowerCase()}`] !== undefined;
  const flags = command.options.flatMap(({ short, long }) => [short, long]).filter((flag) => flag !== undefined);
  const lost = flags.filter((flag) => !ignoredFlags.includes(flag) && isConsumed(flag));
  if (consumedNamespaceFlag(environment)) lost.unshift('-n');
  if (lost.length === 0) return undefined;
  return `npm took ${lost.join(' ')} for itself, so nothing was done: put -- first, as in ${commandStart('k')} ${command.name()} …`;
}

/** To npm, `-n` means `--yes=false`, which may also stand in its configuration. */
function consumedNamespaceFlag({ npm_config_yes: yes, ...environment }: NodeJS.ProcessEnv): boolean {
  if (yes !== '') return false;
  const { stdout } = spawnSync('npm', ['config', 'get', 'yes'], { env: environment, encoding: 'utf8' });
  return !stdout?.startsWith('false');
}
