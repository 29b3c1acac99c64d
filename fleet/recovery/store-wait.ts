/** Says why the store of a highly available cluster accepts no writes, and what to do. */
import type { FleetHealth } from '../../schemas/fleet/fleet-health.js';
import { hasFailoverManagers } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import { describeElectionWait } from '../failover/election-wait.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { findPrimaryCopy, type StoreSurvey } from '../store/compare-copies.js';
import { surveyStore } from '../store/store-survey.js';

/** Undefined if the store works. Run it on a voting node. */
export async function findStoreWait(directory: FleetDirectory, { voters }: FleetHealth): Promise<string | undefined> {
  const fleet = directory.read();
  // Wherever two nodes work, the third may be lost.
  if (!hasFailoverManagers(fleet) || Object.values(voters).some(({ verdict }) => verdict === 'safe')) return undefined;
  const names = fleet.controlMachines.map(({ name }) => name);
  return describeStoreWait(await surveyStore(directory), names);
}

/** `names` are those of all voting nodes. Pure. */
export function describeStoreWait(survey: StoreSurvey, names: readonly string[]): string | undefined {
  const { view, copies } = survey;
  const silent = names.filter((name) => !copies.some((copy) => copy.name === name));
  const recover = `run \`${commandLine('store', ['recover'])}\``;
  if (!view && silent.length > 1)
    return `etcd needs two of the three control-plane nodes, and ${silent.join(' and ')} do not respond. Start one of them, or if they are lost, ${recover}`;
  if (!view)
    return `etcd has no quorum. If it runs on two control-plane nodes that reach each other, wait, or else ${recover}`;
  if (view.store.kind === 'election') return describeElectionWait(view.store, view.members);
  const primary = findPrimaryCopy(survey);
  if (!primary)
    return `${view.store.owner} was elected, but its Redis is not the primary yet. If this lasts, ${recover}`;
  if (primary.hasReplica) return undefined;
  const others = names.filter((name) => name !== primary.name).join(' or ');
  return `the Redis primary on ${primary.name} is waiting for ${others} to confirm its writes. Start one of them, or if they are lost, ${recover} on ${primary.name}`;
}
