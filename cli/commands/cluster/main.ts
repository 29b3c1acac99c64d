/** `troupe cluster`: grows and shrinks a distributed cluster on this machine. */
import { ClusterClient } from '../../../client/cluster-client.js';
import { findCluster } from '../../../client/find-cluster.js';
import type { MembershipChange, MembershipResult } from '../../../fleet/distributed/membership.js';
import { type DistributedStatus, readStatus } from '../../../fleet/distributed/status-file.js';
import { requestChange } from '../../../fleet/distributed/supervisor-bus.js';
import { evictAllPods, podsToEvict, setCordoned } from '../../../fleet/maintenance/evict-pods.js';
import { readLocalClaims } from '../../../fleet/maintenance/local-claims.js';
import { ForegroundClock, pollUntil } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { keyOfObject } from '../../../schemas/meta/object.js';
import { isUnmanaged } from '../../../schemas/workloads/drain-rules.js';
import { readLayout } from '../../../server/distributed/layout.js';
import { commandLine, dataFlag, followUpLine } from '../../../server/process/command-line.js';
import { processPorts } from '../../../server/process/process-ports.js';
import { Progress } from '../../../server/process/progress.js';
import { confirm, isInteractive } from '../../../server/process/prompt.js';
import { stdout } from '../../../server/process/terminal.js';
import { describeCluster } from '../../cluster/describe-clusters.js';
import { requireLocal } from '../../cluster/require-cluster.js';
import { readDeleted } from '../../cluster/deleted-volumes.js';

type Kind = MembershipChange['kind'];

interface Options {
  readonly data?: string;
  readonly site?: string;
  readonly yes?: boolean;
}

const RELEASE_POLL = { deadlineMs: 20_000, intervalMs: 250 };

type Cluster = DistributedStatus & { readonly dataDirectory: string };

export async function add(kind: Kind, options: Options): Promise<void> {
  const { site } = options;
  if (kind === 'host' && site !== undefined) throw new Error('--site applies only to a node: remove it');
  const cluster = findRunning(options);
  const { name, isSiteNew } = await change(`Adding a ${kind}`, cluster, { action: 'add', kind, site });
  if (isSiteNew)
    new Progress().print(
      `Created the Site ${site}. It accepts only pods with the node selector troupe.dev/site: ${site}.`,
    );
  stdout.line(`${kind}/${name} added`);
}

export async function remove(kind: Kind, name: string, options: Options): Promise<void> {
  const cluster = findRunning(options);
  if (kind === 'node' && !(await drain(name, cluster, options))) return new Progress().print('Nothing was changed.');
  await change(`Removing ${name}`, cluster, { action: 'remove', kind, name });
  stdout.line(`${kind}/${name} removed`);
}

function change(title: string, cluster: Cluster, request: MembershipChange): Promise<MembershipResult> {
  const progress = new Progress();
  return progress.step(title, () => requestChange(cluster, request, processPorts(silentLogger, progress)));
}

function findRunning({ data }: Options): Cluster {
  const found = requireLocal(findCluster({ data }));
  const { data: dataDirectory, fleet } = found;
  if (dataDirectory === undefined || !readLayout(dataDirectory)) {
    const instead =
      fleet === undefined
        ? commandLine('up', ['--hosts', '3', '--nodes', '3', '--data', 'DIR'])
        : commandLine('machines');
    throw new Error(
      `found ${describeCluster(found)}, but this command needs one that was created with --hosts: see \`${instead}\``,
    );
  }
  const status = readStatus(dataDirectory);
  if (status) return { ...status, dataDirectory };
  throw new Error(
    `${describeCluster(found)} is not running: start it with \`${commandLine('up', dataFlag(dataDirectory))}\``,
  );
}

/** Returns false if the user declines. */
async function drain(name: string, cluster: Cluster, options: Options): Promise<boolean> {
  const known = readLayout(cluster.dataDirectory)!.nodes;
  const node = known.find((candidate) => candidate.name === name);
  if (!node)
    throw new Error(
      `the cluster has no node ${name}; its nodes are ${known.map((one) => one.name).join(', ') || 'none'}`,
    );
  if (node.isLeaving) return true;
  assertReachable(name, cluster);
  const client = await ClusterClient.connect({ data: cluster.dataDirectory });
  try {
    const claims = await readLocalClaims([name], client);
    if (!(await confirmLosses(name, claims, client, options))) return false;
    const progress = new Progress();
    await setCordoned([name], true, client);
    progress.print(`${name} is cordoned. If you interrupt this command, \`kubectl uncordon ${name}\` undoes that.`);
    await progress.step(`Evicting pods from ${name}`, () => evictAllPods([name], client, progress));
    if (claims.length > 0) await progress.step('Deleting its claims', () => deleteClaims(claims, name, client));
    return true;
  } finally {
    client.close();
  }
}

/** Only the node's agent can finish an eviction. */
function assertReachable(name: string, { parts, faults }: Cluster): void {
  const site = parts.find((part) => part.name === name)?.site;
  if (faults.some((fault) => fault.name === (fault.kind === 'site' ? site : name)))
    throw new Error(
      `${name} has a fault, so its pods cannot be evicted: end it with \`${followUpLine('chaos', ['calm'])}\``,
    );
}

/** They would stay bound to a node that never returns. A StatefulSet creates new ones. */
async function deleteClaims(claims: readonly string[], node: string, client: ClusterClient): Promise<void> {
  for (const claim of claims) {
    const [namespace, name] = claim.split('/');
    await client.remove(`/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}`);
  }
  // Only the node's agent can release the volumes. A retained one stays.
  await pollUntil(
    new ForegroundClock(),
    RELEASE_POLL,
    async () => (await readLocalClaims([node], client)).length === 0,
  );
}

async function describeTrash(name: string, client: ClusterClient): Promise<string[]> {
  const { items, failures } = await readDeleted(client, undefined);
  if (failures.some(({ node }) => node === name)) return ['any deleted volumes that it has'];
  const own = items.filter(({ node }) => node === name);
  return own.map(({ namespace, claim }) => `the data of ${namespace}/${claim}, which could still be undeleted`);
}

async function confirmLosses(
  name: string,
  claims: readonly string[],
  client: ClusterClient,
  { yes }: Options,
): Promise<boolean> {
  const pods = (await podsToEvict([name], client)).filter(isUnmanaged).map(keyOfObject);
  const losses = [
    ...claims.map((claim) => `the PersistentVolumeClaim ${claim} with its data`),
    ...(await describeTrash(name, client)),
    ...pods.map((pod) => `the pod ${pod}, which has no controller`),
  ];
  if (losses.length === 0) return true;
  const warning = `removing ${name} deletes ${losses.join(', and ')}`;
  if (!yes && !isInteractive()) throw new Error(`${warning}: add --yes to confirm; nothing was changed`);
  new Progress().print(`Warning: ${warning}.`);
  return yes === true || confirm('Remove it?', false);
}
