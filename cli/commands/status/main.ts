/** `troupe status`: lists the clusters running on this machine. */
import path from 'node:path';
import type { FleetHealth } from '../../../schemas/fleet/fleet-health.js';
import { FLEET_FILE, hasFailoverManagers, localControlPlaneNode } from '../../../schemas/fleet/machines.js';
import { commandLine, dataFlag, displayPath } from '../../../server/process/command-line.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { describeFault, describeVoters } from '../../../fleet/health/describe-health.js';
import { measureFleet, measureNonVoting } from '../../../fleet/health/measure-fleet.js';
import { findStoreWait } from '../../../fleet/recovery/store-wait.js';
import { describeStopped, findMachineProblems } from '../../../fleet/maintenance/machine-health.js';
import { ClusterClient, type ConnectOptions, MACHINE_CLIENT } from '../../../client/cluster-client.js';
import { findUsualCluster } from '../../../client/find-cluster.js';
import { DATA_DIRECTORY, pathInProject, resolveDataDirectory } from '../../../client/project-data.js';
import { columnsOf } from '../../../server/process/table.js';
import { type RunningCluster, runningClusters } from '../../../server/process/running-clusters.js';
import { hostIn } from '../../../fleet/state/url-host.js';
import { type RunningFleet, runningFleets } from '../../../fleet/state/running-fleets.js';
import { assertReadable } from '../../../server/process/assert-readable.js';
import { runFileIn } from '../../../server/process/run-file.js';
import { stdout } from '../../../server/process/terminal.js';
import { FileAgentState } from '../../../node-agent/node/agent-state.js';
import type { HeldPod } from '../../../node-agent/node/held-pods.js';
import { readHold } from '../../../node-agent/node/held-pods-file.js';
import { agentDirectoryOf } from '../../../fleet/state/own-standing.js';
import { readStatus } from '../../../fleet/distributed/status-file.js';
import { hasOwnStore } from '../../../server/node/data-directory.js';
import { describeAbandonedData } from './abandoned-data.js';
import { describeParts, type DistributedParts } from './distributed-parts.js';
import { describeHeldPods } from './held-pods.js';
import { describePausedPods, type PausedPod, readPausedPods } from './paused-pods.js';
import { describeUnmovedData } from './unmoved-data.js';
import { readExclusion } from '../../../fleet/state/exclusion.js';

const answerDeadlineMs = 3_000;

interface ClusterStatus {
  readonly folder: string;
  readonly api: string;
  /** Absent if the API did not respond. */
  readonly nodes?: number;
  readonly runtime: string;
  readonly since: string;
  readonly process: number;
  /** Set if the cluster was not contacted, because it may be another user's. It ends a sentence about the directory. */
  readonly untrusted?: string;
  /** On this machine's node. Absent if there is none. */
  readonly pausedPods?: readonly PausedPod[] | undefined;
  /** The pods that this machine's node holds until it reaches the control plane. Absent if there is none. */
  readonly heldPods?: readonly HeldPod[] | undefined;
  /** Set if the cluster was created with `--hosts`. */
  readonly distributed?: DistributedParts | undefined;
  /** This machine's role in a cluster created by `troupe init`. */
  readonly fleet?: {
    readonly cluster: string;
    readonly machine: string;
    /** As `troupe machines` prints it. */
    readonly role: 'control' | 'non-voting' | 'pods';
    /** Set if the machine had that role until the cluster replaced it, or was recovered without it. */
    readonly isExcluded?: true;
    readonly problems: readonly string[];
    /** Measured now, without the API. Only root on a voting control-plane node gets it. */
    readonly health?: FleetHealth | undefined;
  };
}

interface StatusOptions {
  readonly output?: string;
  /** Show only the cluster in this data directory. */
  readonly data?: string;
}

export async function showStatus({ output, data }: StatusOptions): Promise<void> {
  const wanted = data === undefined ? undefined : resolveDataDirectory(data);
  const running = runningClusters('/proc', [wanted ?? likelyDirectory()]).filter(
    ({ directory }) => wanted === undefined || directory === wanted,
  );
  const fleets = runningFleets(FLEET_FILE).filter(({ fleet }) => wanted === undefined || fleet.data === wanted);
  const isNamed = wanted !== undefined;
  const clusters = await Promise.all([
    ...running.map((cluster) => statusOf(cluster, isNamed)),
    ...fleets.map(fleetStatusOf),
  ]);
  // Another user's cluster is not in the list, so an empty list must not pass for a stopped cluster.
  const runFile = runFileIn(wanted ?? likelyDirectory());
  if (clusters.length === 0) assertReadable(runFile);
  const trusted = running.filter(({ distrust }) => distrust === undefined);
  const directories = [wanted ?? likelyDirectory(), ...trusted.map(({ directory }) => directory)];
  if (output === 'json') stdout.json(clusters);
  else
    stdout.lines([
      ...linesOf(clusters, wanted),
      ...describeUnmovedData(directories),
      ...(isNamed ? [] : describeAbandonedData()),
    ]);
  assertReadable(runFile);
}

const likelyDirectory = (): string =>
  findUsualCluster(['workingDirectory'])?.data ?? resolveDataDirectory(DATA_DIRECTORY);

function linesOf(clusters: readonly ClusterStatus[], wanted: string | undefined): string[] {
  const stopped = clusters.some(({ fleet }) => fleet) ? [] : stoppedFleet(wanted);
  if (clusters.length === 0) return [describeNoCluster(wanted), ...stopped];
  const rows = clusters.map((cluster) => [
    displayPath(cluster.folder),
    cluster.api,
    describeNodes(cluster),
    cluster.runtime || '-',
    localMinute(new Date(cluster.since)),
    String(cluster.process),
  ]);
  const notes = clusters.flatMap(({ fleet }) => {
    if (!fleet) return [];
    const role = { control: 'a control-plane node', 'non-voting': 'a non-voting control-plane node', pods: 'a worker' }[
      fleet.role
    ];
    return [
      '',
      `${fleet.machine} ${fleet.isExcluded ? 'was' : 'is'} ${role} in cluster ${fleet.cluster}.`,
      ...fleet.problems.map((problem) => `  - ${problem}`),
      ...(fleet.health ? describeVoters(fleet.health) : []),
    ];
  });
  for (const { folder, distributed } of clusters)
    if (distributed)
      notes.push(
        '',
        ...(clusters.length > 1 ? [`${displayPath(folder)}:`] : []),
        ...describeParts(distributed, Date.now()),
      );
  notes.push(...clusters.flatMap(({ pausedPods }) => describePausedPods(pausedPods)));
  notes.push(
    ...clusters.flatMap(({ heldPods, folder, fleet }) => describeHeldPods(heldPods, fleet ? undefined : folder)),
  );
  notes.push(...clusters.flatMap(describeUntrusted));
  return [...columnsOf([['DIRECTORY', 'API', 'NODES', 'RUNTIME', 'SINCE', 'PROCESS'], ...rows]), ...notes, ...stopped];
}

function describeNodes({ nodes, fleet, untrusted }: ClusterStatus): string {
  if (nodes !== undefined) return String(nodes);
  const lacksKubeconfig = fleet !== undefined && (fleet.role === 'pods' || !isRoot());
  return lacksKubeconfig || untrusted !== undefined ? '-' : 'unreachable';
}

function describeUntrusted({ folder, untrusted }: ClusterStatus): string[] {
  if (untrusted === undefined) return [];
  return ['', `${displayPath(folder)} ${untrusted}, so it was not contacted. If you trust it, name it with --data.`];
}

const isRoot = (): boolean => process.getuid?.() === 0;

function stoppedFleet(wanted: string | undefined): string[] {
  const directory = new FleetDirectory(FLEET_FILE);
  if (!directory.exists) return [];
  const fleet = directory.read();
  return wanted === undefined || wanted === fleet.data ? [`${describeStopped(fleet)}.`] : [];
}

async function fleetStatusOf({ directory, fleet, pid, runtime, since }: RunningFleet): Promise<ClusterStatus> {
  const { cluster, machine, data, ports } = fleet;
  const own = fleet.nonVoting ?? localControlPlaneNode(fleet);
  const role = fleet.nonVoting ? 'non-voting' : own ? 'control' : 'pods';
  const { address } = (hasFailoverManagers(fleet) && fleet.apiAddress) || own || fleet.controlMachines[0]!;
  const isExcluded = isRoot() && readExclusion(fleet) !== undefined;
  const [nodes, health, ofNonVoting] = await Promise.all([
    own && countNodes({ data: path.dirname(directory.kubeconfig) }),
    isExcluded ? undefined : measureFleet(directory),
    isRoot() ? measureNonVoting(directory) : [],
  ]);
  const wait = health && (await findStoreWait(directory, health));
  const faults = (health?.faults ?? ofNonVoting).map(describeFault);
  return {
    folder: data,
    api: `https://${hostIn(address)}:${ports.api}`,
    ...(nodes !== undefined && { nodes }),
    runtime,
    since: since.toISOString(),
    process: pid,
    pausedPods: await pausedPodsIn(agentDirectoryOf(fleet)),
    heldPods: readHold(agentDirectoryOf(fleet))?.pods,
    fleet: {
      cluster,
      machine,
      role,
      ...(isExcluded && { isExcluded }),
      problems: isRoot()
        ? [
            ...(wait ? [`the API accepts no writes: ${wait}`] : []),
            ...(await findMachineProblems(directory)),
            ...faults,
          ]
        : [],
      health,
    },
  };
}

const pausedPodsIn = (agentDirectory: string): Promise<PausedPod[] | undefined> =>
  readPausedPods(new FileAgentState(path.join(agentDirectory, 'agent.json')));

function describeNoCluster(wanted: string | undefined): string {
  const directory = wanted ?? likelyDirectory();
  const where = wanted === undefined ? 'on this machine' : `in ${displayPath(wanted)}`;
  const isStopped = hasOwnStore(directory);
  const start = commandLine('up', dataFlag(directory));
  return `No cluster is running ${where}.${isStopped ? ` The cluster in ${displayPath(directory)} is stopped; start it with: ${start}` : ''}`;
}

async function statusOf({ directory, run, since, distrust }: RunningCluster, isNamed: boolean): Promise<ClusterStatus> {
  const listed = {
    folder: pathInProject(directory),
    api: run.url,
    runtime: run.runtime,
    since: since.toISOString(),
    process: run.pid,
  };
  if (distrust !== undefined && !isNamed) return { ...listed, untrusted: distrust };
  const nodes = await countNodes({ data: directory });
  const status = readStatus(directory);
  return {
    ...listed,
    ...(nodes !== undefined && { nodes }),
    pausedPods: await pausedPodsIn(directory),
    heldPods: readHold(directory)?.pods,
    distributed: status && { parts: status.parts, faults: status.faults, unavailablePorts: status.unavailablePorts },
  };
}

/** Counts nodes cheaply, by listing one and adding `remainingItemCount`. */
async function countNodes(where: ConnectOptions): Promise<number | undefined> {
  try {
    const client = await ClusterClient.connect(where, MACHINE_CLIENT);
    const call = { query: { limit: '1' }, signal: AbortSignal.timeout(answerDeadlineMs) };
    const { items, metadata } = await client
      .json<NodeCount>('GET', '/api/v1/nodes', call)
      .finally(() => client.close());
    return items.length + (metadata.remainingItemCount ?? 0);
  } catch {
    return undefined;
  }
}

interface NodeCount {
  readonly items: readonly unknown[];
  readonly metadata: { readonly remainingItemCount?: number };
}

/** Formats local time as `2026-12-22 05:10`. */
function localMinute(date: Date): string {
  const shifted = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return shifted.toISOString().slice(0, 16).replace('T', ' ');
}
