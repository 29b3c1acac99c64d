/**
 * Whether pods have a network of their own and Services lead to them, and its part of the data folder (`network.json`). New clusters have it from the first start; older
 * ones once their owner says so, since ports of the machine would open that were closed.
 */
import { existsSync, rmSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { HeardFeeds } from '../../node-agent/feeds/heard-feeds.js';
import type { PodInterfaces } from '../../node-agent/containers/pod-interfaces.js';
import type { NftHostPorts } from '../../node-agent/network/host-ports/nft-host-ports.js';
import type { NodeNetwork, NodeNetworkOptions } from '../../node-agent/network/node-network.js';
import type { GuardedLinks } from '../../node-agent/network/policies/guarded-links.js';
import { type ServiceDriver, usualDriver } from '../../node-agent/network/services/service-driver.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { NodePlace } from '../../networking/services/fronts.js';
import { USUAL_SERVICE_RANGE } from '../../schemas/addresses/service-ranges.js';
import { machineAddress, machineAddress6 } from '../process/machine-address.js';
import type { Progress } from '../process/progress.js';

export type NetworkSwitch = 'on' | 'off';

interface KeptFile {
  readonly network: NetworkSwitch;
  /** The range of this machine's pods, once they have had one. */
  readonly pods?: string;
  /** The range of Services; an earlier version had the usual one, and kept none. */
  readonly services?: string;
  /** Pods that have a range without it are those of a version that knew nftables alone. */
  readonly driver?: ServiceDriver;
  /** The range of Services with IPv6, and that of pods where the control plane has said it. */
  readonly services6?: string | undefined;
  readonly pods6?: string | undefined;
}

interface NetworkParts {
  /** Absent where a machine takes no part in it. */
  readonly network?: NetworkSwitch | 'undecided';
  /** The cluster may have other machines, so its control plane says which addresses pods have here. */
  readonly isOneOfMany?: boolean;
  readonly serviceRange: string;
  readonly services6?: string | undefined;
  readonly dataFolder: string;
  readonly clusterId: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly progress: Pick<Progress, 'say'>;
}

/** That of this machine's pods. */
export interface MachineNetwork {
  readonly links: PodInterfaces;
  /** Those of the Node. */
  readonly annotations?: Readonly<Record<string, string>>;
  /** Ports of Services that programs of the machine have. */
  readonly taken: readonly string[];
  /** For who runs the cluster. */
  readonly told: NodeNetwork['told'];
  /** From now on Services lead where the control plane says. `placeOf` is given the machine's address for its pods alone, and whether they have IPv6. */
  follow(
    feeds: HeardFeeds,
    node: string,
    placeOf: (network: Pick<NodeNetwork, 'gateway' | 'hasIpv6'>) => Promise<NodePlace>,
  ): Promise<void>;
  /** Everything stays on the machine as it is. */
  stop(): Promise<void>;
}

export const networkFile = 'network.json';
export const policyCheckpointFile = 'network-policies.json';

/** What was asked for, now or once; `undecided` in a cluster that an earlier version founded. */
export function networkSwitch(
  dataFolder: string,
  asked: NetworkSwitch | undefined,
  isNew: boolean,
): NetworkSwitch | 'undecided' {
  const kept = keptFile(dataFolder);
  const network = asked ?? kept?.network ?? (isNew ? 'on' : undefined);
  if (network === undefined) return 'undecided';
  if (network !== kept?.network) keep(dataFolder, { ...kept, network });
  return network;
}

/** Undefined where pods get Docker's own network, and Services lead nowhere; then one line has said why. */
export async function openNetwork(
  parts: NetworkParts,
  askedDriver?: ServiceDriver,
): Promise<MachineNetwork | undefined> {
  const { network, dataFolder, progress, serviceRange: services } = parts;
  const kept = keptFile(dataFolder);
  // Where it was on once, pods that run need what leads them out, but Services must not lead to pods that are gone.
  if (network === undefined || (network === 'off' && kept?.pods === undefined)) return undefined;
  const without = (why: string): undefined => {
    progress.say(`Addresses of Services lead nowhere: ${why} (docs/network.md).`);
  };
  if (network === 'undecided') return without('an earlier version founded this cluster. --network on changes that');
  if (process.geteuid?.() !== 0) return without('that takes root');
  const { NodeNetwork: Network, NoNetworkError } = await import('../../node-agent/network/node-network.js');
  const driver = askedDriver ?? kept?.driver ?? (kept?.pods === undefined ? await usualDriver() : 'nftables');
  // Among other machines the control plane says it later.
  const { services6 = kept?.services6 } = parts;
  const pods6 = kept?.pods6;
  const options = { ...parts, pods: kept?.pods, pods6, services, services6, driver };
  try {
    if (network === 'on' && parts.isOneOfMany) return await openBesideOthers(options, parts);
    const opened = await Network.open(options);
    const { pods } = opened;
    if (pods !== kept?.pods || driver !== kept?.driver || services6 !== kept?.services6)
      keep(dataFolder, { network, pods, pods6, driver, services, services6 });
    if (network === 'on') return alone(opened);
    await opened.leadNowhere();
    return undefined;
  } catch (error) {
    if (!(error instanceof NoNetworkError)) throw error;
    return without(error.message);
  }
}

const alone = (network: NodeNetwork): MachineNetwork => ({
  links: network.links,
  get taken() {
    return network.taken;
  },
  told: network.told,
  follow: async (feeds, _, placeOf) => network.follow(feeds, await placeOf(network)),
  stop: () => network.stop(),
});

async function openBesideOthers(
  options: NodeNetworkOptions,
  { dataFolder, progress }: NetworkParts,
): Promise<MachineNetwork> {
  const { ClusterNetwork } = await import('../../node-agent/network/machines/cluster-network.js');
  return ClusterNetwork.open({
    ...options,
    machine: machineAddress(),
    machine6: machineAddress6(),
    onRanges: (ranges) =>
      keep(dataFolder, { network: 'on', ...ranges, driver: options.driver, services: options.services }),
    say: (line) => progress.say(line),
  });
}

/**
 * Undefined if this node does not enforce network policies. A node that has enforced them keeps doing so when its pod
 * network cannot be set up: only `--network off` switches them off.
 */
export async function guardedLinksOf(
  parts: NetworkParts & { readonly policies: boolean },
  network: MachineNetwork | undefined,
): Promise<GuardedLinks | undefined> {
  const checkpointFile = path.join(parts.dataFolder, policyCheckpointFile);
  const isEnforced = network ? true : parts.network === 'on' && existsSync(checkpointFile);
  if (!parts.policies || !isEnforced) {
    rmSync(checkpointFile, { force: true }); // It would be outdated at a later start.
    return undefined;
  }
  const { GuardedLinks: Links } = await import('../../node-agent/network/policies/guarded-links.js');
  return Links.open(network?.links, { ...parts, checkpointFile });
}

/** Also where the network is off by now: the ports of pods that still have it must close with them. */
export async function hostPortsOf(
  { dataFolder, clusterId, clock, logger }: NetworkParts,
  network: MachineNetwork | undefined,
): Promise<NftHostPorts | undefined> {
  if (!network && (keptFile(dataFolder)?.pods === undefined || process.geteuid?.() !== 0)) return undefined;
  const [{ NftHostPorts: Ports }, { portTableOf }] = await Promise.all([
    import('../../node-agent/network/host-ports/nft-host-ports.js'),
    import('../../node-agent/network/node-network.js'),
  ]);
  return new Ports(portTableOf(clusterId), clock, logger);
}

/** After the cluster's containers are gone. Repeatable. */
export async function removeNetworkOf(dataFolder: string, clusterId: string): Promise<void> {
  const kept = keptFile(dataFolder);
  if (kept?.pods === undefined || process.geteuid?.() !== 0) return;
  const { removeNetwork } = await import('../../node-agent/network/network-removal.js');
  await removeNetwork(clusterId, { ...kept, pods: kept.pods, services: kept.services ?? USUAL_SERVICE_RANGE });
}

export const serviceRangeIn = (dataFolder: string): string | undefined => keptFile(dataFolder)?.services;

/** For the next start. Nothing is kept while the network is undecided: such a cluster has the usual range. */
export function keepServiceRange(dataFolder: string, services: string): void {
  const kept = keptFile(dataFolder);
  if (kept) keep(dataFolder, { ...kept, services });
}

function keptFile(dataFolder: string): KeptFile | undefined {
  try {
    return JSON.parse(readFileSync(path.join(dataFolder, networkFile), 'utf8')) as KeptFile;
  } catch {
    return undefined;
  }
}

function keep(dataFolder: string, kept: KeptFile): void {
  const file = path.join(dataFolder, networkFile);
  writeFileAtomicSync(file, `${JSON.stringify(kept)}\n`, 0o644);
}
