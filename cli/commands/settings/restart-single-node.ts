/** `troupe restart` for a cluster of `troupe up`. Pods keep running. */
import { once } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import path from 'node:path';
import { startProgram } from '../../../runtime/programs/start-program.js';
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import { takeDown } from '../../../server/lifecycle/down.js';
import { readPersistedMachine } from '../../../server/node/persisted-machine.js';
import { commandLine, dataFlag, displayPath } from '../../../server/process/command-line.js';
import { readLastStart } from '../../../server/process/last-start.js';
import { Progress } from '../../../server/process/progress.js';
import { type RunFile, runningCluster } from '../../../server/process/run-file.js';
import { configuredFlags, flagsInFile } from '../../config-file.js';
import { createUpParser, describeFlags, parseFlagValues, pickFlags, toArguments } from '../../flags/up/flag-values.js';
import { readKeptConfigFile } from '../../flags/up/kept-config-file.js';
import { flagsToRepeat, type StartRecord } from '../../flags/up/kept-settings.js';
import { checkFlags } from './check-flags.js';
import { readSingleNodeState, type SingleNodeState } from './single-node-state.js';
import { findUnit, restartUnit } from './systemd-unit.js';
import { findLostStoreKey } from '../../../server/lifecycle/lost-keys.js';

export interface Restarter {
  /** Throws a one-line Error if the flag comes from a place that would override a change. */
  assertChangeable(flag: string): void;
  /** Throws a one-line Error if the cluster would not start with these flags, and the file as it is now. */
  check(record: StartRecord): Promise<void>;
  /** Resolves when the cluster is ready again. `typed` are the flags of its command line. */
  restart(typed: SettingFlags): Promise<void>;
}

/** Stopping such a process would stop its container, and this command with it. */
export const isContainerInit = ({ pid }: RunFile): boolean => pid === 1;

export async function restartSingleNode(data: string): Promise<void> {
  const run = runningCluster(data);
  if (!run) {
    const config = toArguments(pickFlags(readLastStart(data)?.typed ?? {}, (flag) => flag === '--config'));
    const start = commandLine('up', ['--detach', ...config, ...dataFlag(data)]);
    throw new Error(`the cluster in ${displayPath(data)} is not running: start it with \`${start}\``);
  }
  if (isContainerInit(run)) throw new Error('Troupe is the main process of its container: restart the container');
  const state = readSingleNodeState(data);
  const restarter = await openRestarter(data, run, state, new Progress());
  await restarter.check(state).catch((error: Error) => {
    throw new Error(`the cluster keeps running, because it would not start again: ${error.message}`);
  });
  await restarter.restart(state.typed);
}

/** Throws a one-line Error if the cluster could not be started again, for example because its file is invalid. */
export async function openRestarter(
  data: string,
  run: RunFile,
  state: SingleNodeState,
  progress: Progress,
): Promise<Restarter> {
  const [config] = state.typed['--config'] ?? [];
  // `check` reports a missing file, unless the change is to stop using it.
  const configured = config === undefined || !existsSync(config) ? [] : configuredFlags(createUpParser(), config);
  const unit = await findUnit(run.pid);
  if (!unit) assertOwnProcess(data);
  // The paths in a configuration file start at the working directory.
  const cwd = config === undefined ? process.cwd() : state.last.cwd;
  if (!existsSync(cwd)) throw new Error(`${cwd}, where the cluster was started, no longer exists: create it again`);
  const checkStart = async (flags: SettingFlags): Promise<void> => {
    await checkFlags(flags);
    await assertHasKeys(data, flags['--encryption-config']?.at(-1) ?? run.flags?.['--encryption-config']);
  };
  return {
    assertChangeable(flag) {
      const restart = commandLine('restart', dataFlag(data));
      if (configured.includes(flag)) throw new Error(`${config} sets ${flag}: edit that file, and run \`${restart}\``);
      if (unit && flag in state.typed)
        throw new Error(`the systemd unit ${unit.name} passes ${flag}: remove it there first, and run \`${restart}\``);
    },
    async check({ settings, pending, typed, config: kept }) {
      const lostKey = await findLostStoreKey(data);
      if (lostKey !== undefined) throw new Error(lostKey);
      // A unit may pass other flags by now.
      if (unit) return checkStart({ ...pickFlags(settings, (flag) => !(flag in state.typed)), ...pending });
      if (config === undefined || !('--config' in typed))
        return checkStart({ ...readKeptConfigFile(kept, data), ...settings, ...pending, ...flagsToRepeat(typed) });
      const inFile = parseFlagValues(flagsInFile(createUpParser(), config), cwd);
      return checkStart({ ...settings, ...pending, ...inFile, ...flagsToRepeat(typed) });
    },
    restart: (typed) => (unit ? restartUnit(unit, data, progress) : restartDetached(data, typed, cwd, progress)),
  };
}

/** The running process may have the only copy of a key that was removed from the file. */
async function assertHasKeys(data: string, file: string | undefined): Promise<void> {
  if (file === undefined) return;
  const cause = await (await import('../../store-copy/missing-key.js')).findMissingKey(data, file);
  if (cause !== undefined) throw new Error(cause);
}

function assertOwnProcess(data: string): void {
  const owner = statSync(path.join(data, 'run.json')).uid;
  if (owner !== process.geteuid?.())
    throw new Error(`the cluster in ${displayPath(data)} runs as user ${owner}: run this command as that user`);
}

async function restartDetached(data: string, typed: SettingFlags, cwd: string, progress: Progress): Promise<void> {
  const flags = flagsToRepeat(typed);
  await takeDown({ data, purge: false, keepPods: true, yes: false }, progress);
  if (Object.keys(flags).length > 0) progress.print(`Starting again with ${describeFlags(flags)}`);
  const args = [...process.execArgv, process.argv[1]!, 'up', '--detach', '--data', data, ...toArguments(flags)];
  // Printed paths must work in the user's directory, and this shell may select another engine.
  const ownEngine = readPersistedMachine(data)?.docker && { DOCKER_HOST: undefined, DOCKER_CONTEXT: undefined };
  const env = { INIT_CWD: process.cwd(), ...process.env, ...ownEngine };
  const child = startProgram(process.execPath, args, { cwd, env, stdio: ['inherit', 'inherit', 'inherit'] });
  const [code] = await once(child, 'exit');
  if (code !== 0) throw new Error('the cluster did not start, for the reason above');
}
