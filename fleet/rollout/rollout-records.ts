/** Reads and changes the cluster's rollout, and finds the workers that it covers. */
import { type MachineRecord, nodesOf, ROLLOUT_SECRET } from '../../schemas/fleet/machine-record.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { troupeVersionIn } from '../../schemas/release.js';
import { SITE_ADDRESS_CONDITION } from '../../schemas/sites/neighbors.js';
import { commandLine } from '../../server/process/command-line.js';
import type { FleetRecords } from '../state/fleet-records.js';
import type { PackageManifest } from './package-manifest.js';
import type { Rollout } from './rollout.js';
import type { Worker } from './rollout-rules.js';

/** Up to a hundred workers may report at once. */
const CONFLICTS_MAX = 20;

/** For a record from the store. Workers and control-plane nodes use `verifyManifest` before they act on a package. */
export const manifestOf = (rollout: Rollout): PackageManifest => JSON.parse(rollout.package.manifest);

/** Throws one line if there is none. */
export async function getRollout(records: FleetRecords) {
  const stored = await records.read<Rollout>(ROLLOUT_SECRET);
  if (stored) return stored;
  throw new Error(`the cluster has no rollout: start one with \`${commandLine('upgrade', ['workers', 'start'])}\``);
}

/** Calls `change` again after a concurrent write. Resolves with the stored result. */
export async function updateRollout(records: FleetRecords, change: (rollout: Rollout) => Rollout): Promise<Rollout> {
  for (let attempt = 0; attempt < CONFLICTS_MAX; attempt++) {
    const { value, version } = await getRollout(records);
    const next = change(value);
    if (deepEqual(next, value) || (await records.replace(ROLLOUT_SECRET, 'rollout', next, version))) return next;
  }
  throw new Error('the rollout was modified concurrently: try again');
}

/** Machines that join later are not covered, or a rollout that succeeded long ago would change their version. */
export const coveredBy = (id: number, machines: readonly MachineRecord[]): readonly MachineRecord[] =>
  machines.filter(({ address, nonVoting, since }) => address === undefined && !nonVoting && Date.parse(since) <= id);

export async function readWorkers(records: FleetRecords, machines: readonly MachineRecord[]): Promise<Worker[]> {
  const statuses = new Map((await records.nodes()).map(({ metadata, status }) => [metadata.name, status]));
  return machines.map((machine) => {
    const status = statuses.get(nodesOf(machine)[0]!);
    const isReady = status?.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True');
    const isTooOld = /\+troupe\.0\.1\.|^[^+]+$/.test(status?.nodeInfo?.kubeletVersion ?? '');
    const availability = isTooOld ? 'Manual' : isReady ? 'Pending' : 'Offline';
    const version = troupeVersionIn(status?.nodeInfo?.kubeletVersion);
    const sharesAddress = status?.conditions?.some(({ type }) => type === SITE_ADDRESS_CONDITION);
    return { name: machine.name, site: machine.site, availability, version, sharesAddress };
  });
}
