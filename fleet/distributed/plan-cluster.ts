/** Decides everything about a start of a distributed cluster, and refuses what cannot work, before anything starts. */
import { totalmem } from 'node:os';
import { localServers, type OwnServer } from '../../networking/services/reserved-ports.js';
import type { Random } from '../../runtime/process/random.js';
import type { SettingFlags } from '../../schemas/fleet/settings.js';
import { assertClusterName } from '../../server/cluster/settings.js';
import { dependencyProblem } from '../../server/dependencies/plan-dependencies.js';
import { type Layout, readLayout, stayingNodes, withCounts } from '../../server/distributed/layout.js';
import type { PartEngine } from '../../server/node/container/part-engine.js';
import type { MachineOptions } from '../../server/node/machine.js';
import { readPersistedMachine } from '../../server/node/persisted-machine.js';
import { commandLine } from '../../server/process/command-line.js';
import type { Progress } from '../../server/process/progress.js';
import { assertFits, type Memory } from './check-memory.js';
import { LOOPBACK, PortChooser } from './choose-ports.js';
import { type RoleFlags, routeFlags } from './route-flags.js';

export interface DistributedRequest {
  readonly dataDirectory: string;
  /** Its name in NATS, Redis and the kubeconfig. */
  readonly cluster: string;
  /** Unchanged if absent. */
  readonly hosts?: number | undefined;
  readonly nodes?: number | undefined;
  readonly machine: MachineOptions;
  /** The flags of `troupe up`. */
  readonly flags: SettingFlags;
  readonly edgePorts: string;
  readonly apiHost: string;
  /** In order of preference. */
  readonly apiPorts: readonly number[];
  readonly dashboardPorts?: readonly number[] | undefined;
}

export interface ClusterPorts {
  readonly api: number;
  readonly dashboard: number | undefined;
  readonly nats: number;
  readonly redis: number;
}

export interface ClusterPlan extends Pick<DistributedRequest, 'dataDirectory' | 'cluster' | 'apiHost'> {
  readonly layout: Layout;
  readonly hasRealNodes: boolean;
  readonly flags: RoleFlags;
  readonly ports: ClusterPorts;
  readonly memory: Memory;
  /** Absent if nothing runs in a Docker Engine. */
  readonly engine: PartEngine | undefined;
}

const SERVERS = ['nats', 'redis'] as const;

/** Builds missing images last. Throws a one-line Error. */
export async function planCluster(
  request: DistributedRequest,
  random: Random,
  progress: Progress,
): Promise<ClusterPlan> {
  const { dataDirectory, cluster, apiHost, machine, edgePorts } = request;
  assertClusterName(cluster);
  const flags = routeFlags(request.flags);
  const hasRealNodes = machine.runtime === 'docker';
  const before = readLayout(dataDirectory);
  const servers = locateServers(before, hasRealNodes);
  const engine = await openEngine(request, servers);
  const memory = { machineBytes: machineBytes(), engineBytes: engineBytes(machine, engine) };
  const nodes = request.nodes ?? (before ? undefined : 1);
  assertFits(
    request.hosts ?? before?.hosts.length ?? 1,
    Math.max(nodes ?? 0, before ? stayingNodes(before).length : 0),
    memory,
  );
  const empty: Layout = { servers, hosts: [], nodes: [], nodesCreated: 0, edgePorts };
  const layout = withCounts({ ...(before ?? empty), edgePorts }, request.hosts, nodes);
  reportKeptNodes(layout, nodes, progress);
  const ports = await choosePorts(request, random);
  await engine?.ensureImages(servers === 'engine', progress);
  return { dataDirectory, cluster, apiHost, layout, hasRealNodes, flags, ports, memory, engine };
}

/** The servers that the supervisor restarts on the same port. */
export const serversOf = ({ apiHost, ports }: Pick<ClusterPlan, 'apiHost' | 'ports'>): OwnServer[] => [
  ...localServers(apiHost, ports.api, ports.dashboard),
  ...[ports.nats, ports.redis].map((port) => ({ host: LOOPBACK, port })),
];

/** Prefers this machine's programs. Throws if they are needed and missing. */
function locateServers(before: Layout | undefined, hasEngine: boolean): Layout['servers'] {
  if (before?.servers === 'engine') return 'engine';
  const problems = SERVERS.flatMap((name) => dependencyProblem(name) ?? []);
  if (problems.length === 0) return 'machine';
  if (hasEngine && !before) return 'engine';
  const otherwise = before ? '' : '. With a Docker Engine, Troupe would run the servers in containers';
  throw new Error(`${problems.map(({ cause, fix }) => `${cause} (${fix})`).join('; ')}${otherwise}`);
}

async function openEngine(
  { machine, dataDirectory }: DistributedRequest,
  servers: Layout['servers'],
): Promise<PartEngine | undefined> {
  if (machine.runtime !== 'docker' && servers === 'machine') return undefined;
  const docker = machine.runtime === 'docker' ? machine.docker : readPersistedMachine(dataDirectory)?.docker;
  if (!docker) throw new Error("this cluster's NATS and Redis run in Docker: start it with --runtime docker");
  return (await import('../../server/node/container/part-engine.js')).PartEngine.open(docker);
}

/** Node reports no limit as 0 or as a huge number. */
const machineBytes = (): number => Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);

const engineBytes = (machine: MachineOptions, engine: PartEngine | undefined): number | undefined =>
  machine.runtime === 'docker' && machine.engineLocation === 'elsewhere' ? engine?.memoryBytes : undefined;

function reportKeptNodes(layout: Layout, wanted: number | undefined, progress: Progress): void {
  const { length } = stayingNodes(layout);
  if (wanted === undefined || wanted >= length) return;
  progress.print(
    `The cluster keeps its ${length} nodes, because --nodes deletes no volumes. To remove one, run \`${commandLine('cluster', ['remove', 'node', 'NAME'])}\`.`,
  );
}

async function choosePorts(
  { apiHost, apiPorts, dashboardPorts }: DistributedRequest,
  random: Random,
): Promise<ClusterPorts> {
  const chooser = new PortChooser(random);
  return {
    api: await chooser.choose(apiHost, apiPorts, '--api'),
    dashboard: dashboardPorts && (await chooser.choose(LOOPBACK, dashboardPorts, '--dashboard-port')),
    nats: await chooser.choose(LOOPBACK, [0]),
    redis: await chooser.choose(LOOPBACK, [0]),
  };
}
