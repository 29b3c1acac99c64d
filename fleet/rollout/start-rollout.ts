/** `troupe upgrade workers start`: signs the installed version, and creates the record that rolls it out. */
import type { Clock } from '../../runtime/process/clock.js';
import { ROLLOUT_SECRET } from '../../schemas/fleet/machine-record.js';
import { describeWrongRole } from '../../schemas/fleet/machines.js';
import { findAgentVersionSkew, isSupportedPeer, OLDEST_PEER, release } from '../../schemas/release.js';
import { commandLine } from '../../server/process/command-line.js';
import { assertOwnCluster, type MachinesOptions, withCluster } from '../state/cluster-access.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { storeAccess, withFormat } from '../store/store-access.js';
import type { StoreClient } from '../../runtime/snapshots/redis/connection-names.js';
import { buildPackage } from './build-package.js';
import { megabytes } from './install-package.js';
import { signManifest } from './package-manifest.js';
import type { Rollout } from './rollout.js';
import { coveredBy, manifestOf, readWorkers } from './rollout-records.js';
import { findStageProblem, isFinished, REST } from './rollout-rules.js';

export interface StartRolloutOptions extends MachinesOptions {
  readonly stage?: Rollout['stages'];
  readonly maxUnavailable: number;
  /** In seconds. */
  readonly timeout: number;
  readonly allowDowngrade: boolean;
  readonly nodeBinary?: string;
}

/** Returns the text for the user, and throws one line. */
export async function startRollout(options: StartRolloutOptions, clock: Pick<Clock, 'now'>): Promise<string> {
  const { stage: stages = [[REST]], maxUnavailable, timeout, allowDowngrade, nodeBinary } = options;
  const refuse = (reason: string | undefined) => {
    if (reason !== undefined) throw new Error(`cannot start the rollout: ${reason}`);
  };
  const directory = new FleetDirectory(options.fleet);
  const fleet = directory.read();
  // Only voting nodes serve the package to workers.
  if (fleet.nonVoting) refuse(describeWrongRole(fleet));
  await assertOwnCluster(options);
  const { data } = fleet;
  refuse(findHostProblem(await withFormat(storeAccess(options), (store) => store.clients())));
  const previous = await withCluster(options, async (records) => {
    const stored = await records.read<Rollout>(ROLLOUT_SECRET);
    if (stored && !isFinished(stored.value))
      refuse(`another is unfinished. Run \`${commandLine('upgrade', ['workers', 'abort'])}\` first`);
    const machines = coveredBy(Number.POSITIVE_INFINITY, (await records.machines()).value);
    refuse(findStageProblem(stages, await readWorkers(records, machines)));
    return stored;
  });
  const id = Math.max(clock.now(), previous ? manifestOf(previous.value).id + 1 : 0);
  const manifest = buildPackage(data, { id, timeoutMs: timeout * 1000, allowsDowngrade: allowDowngrade }, nodeBinary);
  const signed = signManifest(manifest, directory.secret('caKey'));
  const rollout: Rollout = { package: signed, stages, maxUnavailable, phase: 'Running', succeeded: 0, machines: {} };
  const isStored = await withCluster(options, (records) =>
    previous
      ? records.replace(ROLLOUT_SECRET, 'rollout', rollout, previous.version)
      : records.add(ROLLOUT_SECRET, 'rollout', rollout),
  );
  if (!isStored) refuse("the cluster's rollout was modified concurrently. Run the command again");
  const nodePart = manifest.node[process.arch];
  const node = nodePart
    ? `${megabytes(nodePart.bytes)} more unless it runs Node.js ${manifest.nodeVersion}`
    : `fails unless it runs Node.js ${manifest.nodeVersion}, because this machine's build cannot be copied: --node-binary takes the one from nodejs.org`;
  return `Started the rollout of ${manifest.name}. Each worker downloads ${megabytes(manifest.program.bytes)}, and ${node}.\n\`${commandLine('upgrade', ['workers'])}\` shows its progress.\n`;
}

/** Returns why the running hosts rule out a rollout of `own`. Pure. */
export function findHostProblem(clients: readonly StoreClient[], own = release): string | undefined {
  const hosts = clients.filter(({ role }) => role === 'host');
  if (hosts.length === 0) return 'no host reports its version';
  for (const { name, version, format } of hosts) {
    if (version === undefined || !isSupportedPeer(version))
      return `${name} runs a version older than ${OLDEST_PEER}. Run \`${commandLine('upgrade')}\` there first`;
    const skew = findAgentVersionSkew(own.format, { ...own, version, format });
    if (skew !== undefined) return `a worker cannot run ${own.version}, because ${skew}`;
  }
  return undefined;
}
