/** Connects a worker's upgrader to its supervisor. This module is loaded with the first offer. */
import type { ProcessContext } from '../../server/process/process-ports.js';
import { removeRunFile } from '../../server/process/run-file.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { execSelectedVersion, InstalledVersions } from '../versions/installed-versions.js';
import { RolloutClient } from '../rollout/rollout-client.js';
import { assertSupportsSettings } from './settings-support.js';
import { runTrial } from './trial.js';
import { WorkerUpgrader, type WorkerUpgraderDependencies } from '../rollout/worker-upgrader.js';

interface TrialPorts extends Pick<WorkerUpgraderDependencies, 'handOver'> {
  /** Stops the machine's processes for the duration of `work`. */
  readonly whileStopped: <T>(work: () => Promise<T>) => Promise<T>;
}

export function createUpgrader(
  directory: FleetDirectory,
  runtime: string | undefined,
  context: ProcessContext,
  { whileStopped, handOver }: TrialPorts,
): WorkerUpgrader {
  const { data } = directory.read();
  const versions = new InstalledVersions(data);
  const stop = new AbortController();
  const args = ['run', '--fleet', directory.file, ...(runtime ? ['--runtime', runtime] : [])];
  const tryVersion = (name: string, timeoutMs: number) =>
    whileStopped(async () => {
      const command = [...versions.commandOf(name)!, ...args] as const;
      const outcome = await runTrial({ data, command, timeoutMs }, context, stop.signal);
      if (outcome.kind !== 'passed') return outcome;
      versions.select(name);
      removeRunFile(context.dataDirectory); // The new version keeps this process ID.
      execSelectedVersion(versions);
      throw new Error(`${name} was removed during the upgrade`);
    });
  const client = new RolloutClient(directory, context);
  const upgrader = new WorkerUpgrader({
    ...context,
    directory,
    client,
    tryVersion,
    handOver,
    assertSupportsSettings: (name) => assertSupportsSettings(directory, name, versions),
  });
  context.cleanups.push(() => {
    void upgrader.accept(undefined);
    stop.abort();
  });
  return upgrader;
}
