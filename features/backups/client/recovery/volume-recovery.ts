/** Restores the volumes of a restored cluster's lost nodes on this machine. Every step can be repeated. */
import path from 'node:path';
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { listAll } from '../../../../client/list-all.js';
import { ForegroundClock, sleep } from '../../../../runtime/process/clock.js';
import type { LocalCluster } from '../../cluster/local-cluster.js';
import { requirePolicy } from '../../cluster/stored-policy.js';
import { retryRequests } from '../../../../client/retry-requests.js';
import { nameOf } from '../../../../node-agent/volumes/directory-names.js';
import { hasEnded } from '../../../../schemas/backups/backup.js';
import { BACKUP_API_VERSION } from '../../../../schemas/backups/backup-policy.js';
import type { VolumeTransfer } from '../../../../schemas/backups/volume-transfer.js';
import type { VolumeDirectory } from '../../../../schemas/messages/node-link.js';
import { type KubeObject, keyOf, type PersistentVolume, type Pod } from '../../../../schemas/meta/object.js';
import { commandLine, dataFlag } from '../../../../server/process/command-line.js';
import { stderr } from '../../../../server/process/terminal.js';
import { describeState } from '../cluster/describe-deleted.js';
import { pinWorkloads } from '../cluster/move-pins.js';
import { SIMULATED } from '../cluster/node-chooser.js';
import { awaitNodes, NODES, removeNode } from './lost-nodes.js';
import { type DownClaim, lastTransferOf, planRecovery, type RecoveryPlan } from './plan-recovery.js';
import { readJournal, updateJournal } from './recovery-journal.js';
import { askSurvivors, NO_SURVIVORS } from './surviving-volumes.js';

const API = `/apis/${BACKUP_API_VERSION}`;
const VOLUMES = '/api/v1/persistentvolumes';
const PREFIX = 'recovery-';
const clock = new ForegroundClock();
const POLL_MS = 1_000;
const OWN_NODE_MS = 300_000;

export class VolumeRecovery {
  #survivors = NO_SURVIVORS;
  /** The other nodes of the last plan that take the volumes which they lack. */
  #returned: readonly string[] = [];

  constructor(
    private readonly client: ClusterClient,
    private readonly cluster: LocalCluster,
    /** This machine's node. */
    readonly node: string,
    /** Lists the names of the volumes' directories in a node's data directory. */
    private readonly listVolumes: (data: string) => Promise<string[]>,
  ) {}

  /** Without `waitMs`, workers are left alone. Returns one line for each claim that stays down. */
  async run(waitMs: number | undefined): Promise<string[]> {
    const { client, cluster } = this;
    const startMs = clock.monotonic();
    if ((await awaitNodes(client, [this.node], startMs + OWN_NODE_MS)).length > 0)
      throw new Error(`node ${this.node} is not ready: see \`troupe problems\`, and repeat this command`);
    const { volumes, awaited } = readJournal(cluster)!;
    if (!volumes) await retryRequests(() => this.#begin());
    await this.#restore(waitMs === undefined);
    if (waitMs !== undefined && awaited.length > 0) {
      stderr.line(`Waiting for the workers ${awaited.join(', ')} …`);
      const lost = await awaitNodes(client, awaited, startMs + waitMs);
      for (const name of lost) {
        stderr.line(
          `Node ${name} has not returned, so its volumes are restored here. If it is gone for good, run \`${commandLine('machines', ['remove', name])}\`.`,
        );
        await retryRequests(() => this.#removeLost(name));
      }
      updateJournal(cluster, { awaited: [] });
      await this.#restore(false);
    }
    return this.#describe(await this.#plan(waitMs === undefined));
  }

  /** The workers whose volumes are neither restored nor known to exist. Call it after `run`. */
  get uncheckedNodes(): readonly string[] {
    return this.#survivors.unchecked;
  }

  /** Removes what remains of the old control-plane nodes, and records the volumes. */
  async #begin(): Promise<void> {
    const { client, cluster } = this;
    const { replaced } = readJournal(cluster)!;
    for (const name of replaced) if (name !== this.node) await this.#removeLost(name);
    // On a machine with the old name, these pods would wait forever for volumes that no backup has.
    for (const { metadata, spec } of await this.#list<Pod>(`/api/v1/pods?fieldSelector=spec.nodeName%3D${this.node}`))
      if (spec.volumes?.some(({ ephemeral }) => ephemeral) && metadata.creationTimestamp <= readJournal(cluster)!.made)
        await client.json('DELETE', `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`);
    const all = await this.#list<PersistentVolume>(VOLUMES);
    updateJournal(cluster, { volumes: Object.fromEntries(all.map((one) => [one.metadata.name, lastTransferOf(one)])) });
  }

  /** Only this machine has the node's host paths, or holds their pods back. */
  async #removeLost(name: string): Promise<void> {
    await pinWorkloads(this.client, readJournal(this.cluster)!.hostPathUsers?.[name] ?? [], this.node);
    await removeNode(this.client, name);
  }

  async #restore(skipsWorkers: boolean): Promise<void> {
    await this.#follow([]);
    const created: string[] = [];
    for (const { namespace, claims, node: former } of (await this.#plan(skipsWorkers)).transfers) {
      for (const { name } of claims) this.#mentionTrash(namespace, name);
      const node = this.#returned.includes(former) ? former : this.node;
      const spec = { action: 'Restore', claims, node, onlyIfLost: true };
      const body = { apiVersion: BACKUP_API_VERSION, kind: 'VolumeTransfer', metadata: { generateName: PREFIX }, spec };
      await this.client.json<KubeObject>('POST', `${API}/namespaces/${namespace}/volumetransfers`, { body }).then(
        ({ metadata }) => created.push(metadata.uid),
        (error: Error) => stderr.line(`${namespace}: ${error.message}`),
      );
    }
    await this.#follow(created);
  }

  #mentionTrash(namespace: string, claim: string): void {
    const found = this.#survivors.copies.findLast((one) => one.namespace === namespace && one.claim === claim);
    if (found)
      stderr.line(
        `Note: ${namespace}/${claim} gets its backup. The trash of node ${found.node} has ${found.volume} (${describeState(found)}), which may be newer, and expires within 24 hours.`,
      );
  }

  /** Also waits for the transfers of an interrupted run, and until those in the backup are being undone. */
  async #follow(created: readonly string[]): Promise<void> {
    const shown = new Map<string, string | undefined>(created.map((uid) => [uid, undefined]));
    const isActive = (one: VolumeTransfer) => !hasEnded(one) && one.status?.phase !== 'Undoing';
    for (; ; await sleep(clock, POLL_MS)) {
      const all = await this.#list<VolumeTransfer>(`${API}/volumetransfers`);
      for (const { metadata, status } of all.filter((one) => isActive(one) || shown.has(one.metadata.uid))) {
        if (status?.message !== shown.get(metadata.uid)) stderr.line(`${metadata.namespace}: ${status?.message}`);
        shown.set(metadata.uid, status?.message);
      }
      if (!all.some(isActive)) return;
    }
  }

  async #plan(skipsWorkers: boolean): Promise<RecoveryPlan> {
    const { cluster } = this;
    const { volumes: backedUp = {}, workers, siteNodes, awaited, maybeMoved = [] } = readJournal(cluster)!;
    const nodes = (await this.#list<KubeObject>(NODES)).map(({ metadata }) => metadata);
    const present = nodes.map(({ name }) => name);
    const withDisk = nodes.filter(({ labels }) => !labels?.[SIMULATED]).map(({ name }) => name);
    const spared = new Set([...present, ...siteNodes, ...(skipsWorkers ? workers : awaited)]);
    const own = await this.listVolumes(path.join(cluster.data, cluster.fleet ? 'node' : ''));
    this.#returned = skipsWorkers ? [] : withDisk.filter((name) => workers.includes(name) && !awaited.includes(name));
    const { missing, copies } = (this.#survivors = await askSurvivors(this.client, this.#returned));
    const waiting = skipsWorkers || awaited.length === 0 ? [] : maybeMoved;
    const mayHave = (node: string, directory: VolumeDirectory): boolean => {
      if (waiting.includes(keyOf(directory.namespace, directory.claim))) return true;
      return node === this.node ? own.includes(nameOf(directory)) : spared.has(node) && !missing.has(directory.volume);
    };
    return planRecovery({
      volumes: await this.#list(VOLUMES),
      claims: await this.#list('/api/v1/persistentvolumeclaims'),
      records: await this.#list(`${API}/volumebackups`),
      targetId: (await retryRequests(() => requirePolicy(this.client))).spec.targetId,
      backedUp,
      mayHave,
      strays: copies.filter(({ isUnknown }) => isUnknown),
    });
  }

  #describe({ transfers, down }: RecoveryPlan): string[] {
    const flags = this.cluster.fleet ? [] : dataFlag(this.cluster.data);
    const restore = (...args: string[]) =>
      `\`${commandLine('volume', ['restore', ...args, '--node', this.node, ...flags])}\``;
    const describeDown = ({ key, hasDump, isSuccessor, stray }: DownClaim): string => {
      if (stray) {
        const remove = commandLine('k', ['delete', 'pvc', stray.claim, '-n', stray.namespace]);
        const undelete = commandLine('volume', ['undelete', key, '--volume', stray.volume, '--node', stray.node]);
        return `${key} stays down, because node ${stray.node} has a copy that may be newer than the backup. To use that, scale its workload to 0, and run \`${remove}\` and \`${undelete}\`. To use the backup, run ${restore(key)}.`;
      }
      if (hasDump)
        return `${key} has a dump. Run ${restore(key, '--empty')}, and load it: \`${commandLine('backup', ['dump', key, ...flags])} | kubectl exec -i POD -- COMMAND\`.`;
      const earlier = isSuccessor ? ` To start with that of an earlier claim with this name, run ${restore(key)}.` : '';
      return `${key} has no backup. To start without its data, run ${restore(key, '--empty')}.${earlier}`;
    };
    const failed = transfers.flatMap(({ namespace, claims }) => claims.map(({ name }) => `${namespace}/${name}`));
    return [
      ...failed.map(
        (key) => `${key} was not restored. Fix the cause above and repeat this command, or run ${restore(key)}.`,
      ),
      ...down.map(describeDown),
    ];
  }

  #list<T>(where: string): Promise<T[]> {
    return retryRequests(() => listAll<T>(this.client, where));
  }
}
