/** Decides where the data of a namespace's claims comes from, and restores it. Never touches a claim that exists. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { orderSnapshots } from '../../target/volume-repository.js';
import { summarizeBackup } from '../../../../schemas/backups/claim-backup.js';
import {
  BACKUP_METHOD,
  type VolumeBackupStatus,
  type VolumeSnapshot,
} from '../../../../schemas/backups/volume-backup.js';
import { directoryOfVolume } from '../../../../schemas/kinds/storage/directory-volumes.js';
import {
  type KubeObject,
  type Node,
  type PersistentVolume,
  type Pod,
  splitKey,
} from '../../../../schemas/meta/object.js';
import { stderr } from '../../../../server/process/terminal.js';
import { runTransfer } from '../cluster/follow-request.js';
import { listItems } from '../cluster/list-items.js';
import { groupByPods, NodeChooser } from '../cluster/node-chooser.js';
import { recordsIn } from '../target/open-target.js';
import { podSpecOf } from '../../../../schemas/backups/workload-needs.js';
import type { Remarks } from '../objects/copied-objects.js';
import type { ObjectWriter } from './object-writer.js';
import { nameOf, RECORD, typeOf } from '../objects/restored-objects.js';

interface ClaimSource {
  readonly client: ClusterClient;
  readonly writer: ObjectWriter;
  /** As the backup has them. */
  readonly objects: readonly KubeObject[];
  readonly targetId: string;
  readonly namespace: string;
  readonly isCopy: boolean;
}

export class RestoredClaims {
  /** By the claim's new key. */
  readonly #snapshots = new Map<string, VolumeSnapshot>();
  readonly #retained: PersistentVolume[] = [];
  readonly #groups: { readonly claims: readonly string[]; readonly node: string }[] = [];

  constructor(private readonly source: ClaimSource) {}

  /** Writes nothing to the cluster. Unbinds the drafts that get a new volume. */
  async plan(drafts: readonly KubeObject[], node: string | undefined, { notes, risks }: Remarks): Promise<void> {
    const { client, writer, objects, targetId, namespace, isCopy } = this.source;
    const [records, volumes] = [
      recordsIn(objects),
      await listItems<PersistentVolume>(client, '/api/v1/persistentvolumes'),
    ];
    for (const draft of drafts) {
      const [{ metadata, spec }, name] = [draft, nameOf(draft)];
      if (await writer.find(draft)) {
        notes.push(`${name} exists, and keeps its data`);
        continue;
      }
      const { message, snapshots } = summarizeBackup(metadata, records.get(metadata.name), targetId);
      const isDisposable = !spec.volumeName || metadata.annotations?.[BACKUP_METHOD] === 'Skip';
      const last = isDisposable ? undefined : snapshots.at(-1);
      const retained = isCopy ? undefined : volumes.find((volume) => isRetainedFor(volume, draft));
      if (last && last.method !== 'Command' && (!retained || directoryOfVolume(retained))) {
        this.#snapshots.set(`${namespace}/${metadata.name}`, last);
        if (message) risks.push(`${name} gets older data, from ${last.time}: ${message}`);
      } else if (retained) {
        this.#retained.push(retained);
        notes.push(`${name} gets the current data of its retained volume ${retained.metadata.name}`);
      } else {
        const cause = last ? 'load its dump with `troupe backup dump`' : (message ?? 'its method is Skip');
        (isDisposable ? notes : risks).push(`${name} starts empty: ${cause}`);
        spec.volumeName = undefined;
      }
    }
    await this.#chooseNodes(node);
  }

  async restore(): Promise<void> {
    const { client, writer, namespace } = this.source;
    await this.#writeRecords();
    for (const volume of this.#retained) {
      const patch = {
        metadata: { resourceVersion: volume.metadata.resourceVersion },
        spec: { claimRef: { uid: null, resourceVersion: null } },
      };
      await writer.patch({ ...volume, apiVersion: 'v1', kind: 'PersistentVolume' }, patch);
    }
    for (const { claims: keys, node } of this.#groups) {
      const claims = keys.map((key) => ({ name: splitKey(key).name, snapshot: this.#snapshots.get(key)!.id }));
      // For a controller of release 0.2.0, which ignores the IDs.
      const at = keys
        .map((key) => this.#snapshots.get(key)!.time)
        .sort()
        .at(-1);
      stderr.line(
        `${(await runTransfer(client, namespace, { action: 'Restore', claims, node, at })).status?.message}.`,
      );
    }
  }

  async #chooseNodes(wanted: string | undefined): Promise<void> {
    const { client, objects, namespace, isCopy } = this.source;
    const nodes = await listItems<Node>(client, '/api/v1/nodes');
    if (wanted !== undefined && !nodes.some(({ metadata }) => metadata.name === wanted))
      throw new Error(`node ${wanted} does not exist`);
    const chooser = new NodeChooser(nodes, await listItems<Pod>(client, '/api/v1/pods'));
    for (const group of groupByPods([...this.#snapshots.keys()], podsIn(objects, namespace, isCopy, this.#snapshots))) {
      // The templates stand in for pods that did not run.
      const running = group.pods.filter(({ kind }) => kind === 'Pod');
      const pods = running.length > 0 ? running : group.pods;
      const node = wanted ?? chooser.choose({ ...group, pods }, this.#snapshots.get(group.claims[0]!)!.node);
      if (!node)
        throw new Error(`no ready node can run the pods of ${group.claims.join(', ')}: choose one with --node`);
      this.#groups.push({ claims: group.claims, node });
    }
  }

  /** Adds to existing catalogs. A copy gets only the last snapshots, because the original decides when they expire. */
  async #writeRecords(): Promise<void> {
    const { writer, objects, isCopy, targetId } = this.source;
    for (const record of objects.filter((one) => typeOf(one) === RECORD)) {
      const { snapshots: listed = [], claim }: VolumeBackupStatus = record['status'] ?? {};
      if (listed.length === 0) continue;
      await writer.create(record);
      const { metadata, status } = (await writer.find(record))!;
      const all: VolumeSnapshot[] = [
        ...listed.filter((one) => one.targetId === targetId).slice(isCopy ? -1 : 0),
        ...(status?.snapshots ?? []),
      ];
      const snapshots = orderSnapshots([...new Map(all.map((one) => [one.id, one])).values()]);
      // The claim gets its labels and annotations later, and those of a copy differ.
      const details = { ...claim, namespaceUid: null, ...(isCopy && { metadata: null }) };
      await writer.patch(
        record,
        { metadata: { resourceVersion: metadata.resourceVersion }, status: { snapshots, claim: details } },
        '/status',
      );
    }
  }
}

/** The UID is missing if an interrupted restore has released the volume. */
function isRetainedFor({ metadata, spec }: PersistentVolume, claim: KubeObject): boolean {
  const {
    uid = claim.metadata.uid,
    namespace = claim.metadata.namespace,
    name = claim.metadata.name,
  } = spec.claimRef ?? {};
  const isOwn = uid === claim.metadata.uid && namespace === claim.metadata.namespace && name === claim.metadata.name;
  return metadata.name === claim['spec'].volumeName && spec.persistentVolumeReclaimPolicy === 'Retain' && isOwn;
}

/** The backup's pods and pod templates, as if they were in `namespace`. A StatefulSet has one for each claim's ordinal. */
export function podsIn(
  objects: readonly KubeObject[],
  namespace: string,
  isCopy: boolean,
  claims: ReadonlyMap<string, unknown>,
): Pod[] {
  return objects.flatMap((object) => {
    const { kind, metadata, status } = object;
    const found = podSpecOf(object);
    if (!found || (kind !== 'Pod' && metadata.ownerReferences?.length && kind !== 'StatefulSet')) return [];
    const containers = found.containers.map((one) => (isCopy ? { ...one, ports: [] } : one));
    const prefixes = ((object['spec'].volumeClaimTemplates ?? []) as KubeObject[]).map(
      (one) => `${namespace}/${one.metadata.name}-${metadata.name}-`,
    );
    const own = [...claims.keys()].filter((key) => prefixes.includes(key.slice(0, key.lastIndexOf('-') + 1)));
    const sets = own.length > 0 ? [...Map.groupBy(own, (key) => key.split('-').at(-1)).values()] : [[]];
    return sets.map((keys) => {
      const volumes = [
        ...(found.volumes ?? []),
        ...keys.map((key) => ({ name: key, persistentVolumeClaim: { claimName: splitKey(key).name } })),
      ];
      return { kind, status, metadata: { ...metadata, namespace }, spec: { ...found, containers, volumes } } as Pod;
    });
  });
}
