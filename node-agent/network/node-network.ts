/**
 * The network of this machine's pods: addresses of their own, and Services that lead to them. Everything has the cluster's mark, so that others on the machine keep theirs, and
 * stays while the agent is away.
 */
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { type IpRange, ipRangeText, ipText, parseIpRange, sizeOf } from '../../schemas/go/ip-address.js';
import type { NodeNetworkContext } from '../../networking/services/frontends.js';
import type { NetworkQuery, NetworkStatus } from '../../networking/services/network-status.js';
import { PairedAddresses } from '../../networking/services/paired-addresses.js';
import type { HeardFeeds } from '../feeds/heard-feeds.js';
import { letPodsPass } from './forwarding.js';
import { markOf } from './machines/paths-removal.js';
import { hasTable, programPath, runProgram } from './machine-program.js';
import { type MachineRoute, machineRoutes, networkInTheWay } from './machine-routes.js';
import { announceWhenAsked } from './balancers/announce-when-asked.js';
import { PodAddresses } from './pod-addresses.js';
import { interfacesOf, PodLinks } from './pod-links.js';
import { choosePodRange, gatewayOf, POD_POOLS } from './pod-range.js';
import { NftServiceRules } from './services/nft-service-rules.js';
import type { PodsPlace, TablePlace } from './services/rule-table.js';
import type { ServiceDriver } from './services/service-driver.js';
import type { ServiceRules } from './services/service-rules.js';
import { HealthChecks } from './services/health-checks.js';
import { listeningPorts } from './services/listening-ports.js';
import { MachinePorts } from './services/machine-ports.js';
import { ServiceFollower } from './services/service-follower.js';
import { StaleFlows } from './services/stale-flows.js';
import { toldNetwork } from './told-network.js';
import { SERVERS_FILE } from './services/ipvs/ipvs-support.js';

export interface NodeNetworkOptions {
  readonly clusterId: string;
  /** The range of its pods at an earlier start. */
  readonly pods: string | undefined;
  /** The range of Services, such as `10.96.0.0/12`. */
  readonly services: string;
  /** Of those with IPv6, such as `fd00:10:96::/112`; absent where the cluster has IPv4 alone. */
  readonly services6?: string | undefined;
  readonly driver: ServiceDriver;
  /** The range of its pods with IPv6 where the control plane has said it; else the cluster's id makes one. */
  readonly pods6?: string | undefined;
  /** That of pods' interfaces; the usual where absent. */
  readonly mtuBytes?: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

const PROGRAMS = ['nft', 'ip', 'nsenter'];
const FORWARDING = '/proc/sys/net/ipv4/ip_forward';

/** The machine lacks something, or has what is in the way: one line, with the remedy. Pods can go on without. */
export class NoNetworkError extends Error {
  override readonly name = 'NoNetworkError';
}

export const tableOf = (clusterId: string): string => `troupe-${clusterId}`;
export const policyTableOf = (clusterId: string): string => `${tableOf(clusterId)}-policies`;
export const portTableOf = (clusterId: string): string => `${tableOf(clusterId)}-ports`;

export class NodeNetwork {
  #follower: ServiceFollower | undefined;
  #place: NodeNetworkContext | undefined;
  #elsewhere: ReadonlySet<string> = new Set();
  /** Ports of Services that this machine can't serve at its own addresses, since its programs have them. */
  taken: readonly string[] = [];

  private constructor(
    private readonly options: NodeNetworkOptions,
    readonly links: PodLinks,
    private readonly rules: ServiceRules,
    /** Their range, to be kept for the next start. */
    readonly pods: string,
    /** The machine's address for its pods alone. */
    readonly gateway: string,
  ) {}

  /** Repeatable. Throws NoNetworkError; then nothing was changed that others would notice. */
  static async open(options: NodeNetworkOptions): Promise<NodeNetwork> {
    const routes = await assertMachineFits(options.services);
    const pods = podRange(options, routes);
    const gateway = gatewayOf(pods);
    const paired = options.services6 === undefined ? undefined : new PairedAddresses(options.clusterId, options.pods6);
    const four = { pods: ipRangeText(pods), podAddresses: addressesIn(pods), services: options.services, gateway };
    const six = paired && pairedPlace(four, paired, options.services6!);
    const mark = markOf(options.clusterId);
    const interfaces = interfacesOf(mark);
    const place = { ...four, six, interfaces, table: tableOf(options.clusterId), driver: options.driver };
    const addresses = new PodAddresses(pods);
    addresses.hold(gateway);
    try {
      await prepare(place);
      if (six) await (await import('./ipv6-machine.js')).prepareIpv6(six);
    } catch (error) {
      throw new NoNetworkError((error as Error).message);
    }
    const links = new PodLinks({ ...options, addresses, gateway, paired, mark });
    const rules = await serviceRules(place, options);
    if (!(await hasTable(place.table))) await rules.load([]);
    return new NodeNetwork(options, links, rules, place.pods, gateway);
  }

  get hasIpv6(): boolean {
    return this.options.services6 !== undefined;
  }

  /** From now on Services lead where the control plane says. */
  follow(feeds: Pick<HeardFeeds, 'hear' | 'onAnswered'>, place: NodeNetworkContext): void {
    const { rules, options } = this;
    const { addresses } = place;
    this.#place = place;
    const listening = () => listeningPorts(addresses);
    const ports = new MachinePorts({ addresses, listening, onTaken: (taken) => void (this.taken = taken) });
    const checks = new HealthChecks({ ...options, place });
    this.#follower = new ServiceFollower({
      ...options,
      feeds,
      rules,
      place,
      ports,
      checks,
      flows: new StaleFlows(options.clock, options.logger),
    });
    announceWhenAsked({ ...options, feeds, place });
    this.links.onBridged = (addresses) => this.#follower?.setBridged(addresses);
  }

  /** For who runs the cluster. */
  readonly told = async (question: NetworkQuery): Promise<NetworkStatus | undefined> => {
    const follower = this.#follower;
    return (
      follower &&
      toldNetwork(question, {
        ...this.options,
        ...this.#place!,
        ...follower.told,
        zone: follower.zone,
        table: tableOf(this.options.clusterId),
        pods: this.pods,
        elsewhere: this.#elsewhere,
        taken: this.taken,
      })
    );
  };

  /** The ranges of pods on other machines. */
  setElsewhere(ranges: ReadonlySet<string>): void {
    this.#elsewhere = ranges;
    this.#follower?.setElsewhere(ranges);
  }

  /** Pods keep their addresses and the way out; those of Services refuse. */
  async leadNowhere(): Promise<void> {
    await this.rules.load([]);
    this.rules.end();
    const { removePolicies } = await import('./policies/nft-policy-rules.js');
    await removePolicies(policyTableOf(this.options.clusterId));
  }

  /** Everything stays on the machine as it is. */
  async stop(): Promise<void> {
    await this.#follower?.stop();
  }
}

const pairedPlace = (four: PodsPlace, paired: PairedAddresses, services: string): PodsPlace => ({
  pods: paired.ofRange(four.pods),
  podAddresses: four.podAddresses.map((address) => paired.of(address)),
  services,
  gateway: paired.of(four.gateway),
});

/** Throws NoNetworkError where the kernel can't. */
async function serviceRules(place: TablePlace, { clock, logger }: NodeNetworkOptions): Promise<ServiceRules> {
  const nftables = new NftServiceRules(place, clock, logger);
  if (place.driver === 'nftables' && !existsSync(SERVERS_FILE)) return nftables;
  const { openIpvs, leaveIpvs } = await import('./services/ipvs/open-ipvs.js');
  if (place.driver === 'ipvs')
    return openIpvs(place.table, nftables).catch((error: Error) => {
      throw new NoNetworkError(error.message);
    });
  await leaveIpvs(place.table);
  return nftables;
}

/** Answers the networks that the machine knows. Throws NoNetworkError. */
export async function assertMachineFits(services: string): Promise<readonly MachineRoute[]> {
  const missing = PROGRAMS.filter((name) => programPath(name) === undefined);
  if (missing.length > 0) throw new NoNetworkError(`${missing.join(' and ')} missing (Debian: nftables, iproute2)`);
  const routes = await machineRoutes();
  const other = networkInTheWay(parseIpRange(services)!, routes);
  if (other === undefined) return routes;
  const remedy = 'Give that network other addresses, or found a new cluster, whose --service-cidr is free here';
  throw new NoNetworkError(
    `Services have addresses in ${services}, and so has a network of this machine (${other}). ${remedy}`,
  );
}

/** Pods keep their range although a network came that has the same: they would all have to be made anew. */
function podRange({ clusterId, pods, services }: NodeNetworkOptions, routes: readonly MachineRoute[]): IpRange {
  const taken = [parseIpRange(services)!, ...routes.map((route) => route.range)];
  const range = (pods && parseIpRange(pods)) ?? choosePodRange(clusterId, taken);
  if (range) return range;
  throw new NoNetworkError(`all addresses of ${POD_POOLS.join(' and ')} are in use, so pods can have none`);
}

/** The route leads nowhere: it lets the machine's own programs begin, and what no rule takes up never leaves the machine. */
async function prepare({ gateway, pods, services }: Pick<TablePlace, 'gateway' | 'pods' | 'services'>): Promise<void> {
  if ((await readFile(FORWARDING, 'utf8')).trim() !== '1') await writeFile(FORWARDING, '1');
  const commands = [`addr replace ${gateway}/32 dev lo`, `route replace ${services} dev lo`];
  await runProgram('ip', ['-batch', '-'], `${commands.join('\n')}\n`);
  await letPodsPass(pods);
}

const addressesIn = (range: IpRange): string[] =>
  Array.from({ length: Number(sizeOf(range)) }, (_, i) => ipText({ family: 'IPv4', value: range.base + BigInt(i) }));
