/**
 * Attaches CSI volumes to the nodes whose pods use them, and detaches them after the last pod is gone. It does so
 * through VolumeAttachments, which the driver's sidecar acts on. Keys are volume names.
 */
import { ATTACHMENTS, attachmentName, DRIVERS, volumeInUse } from '../../../schemas/kinds/storage/attachments.js';
import {
  type KubeObject,
  keyOf,
  type Node,
  type ObjectKey,
  type PersistentVolume,
} from '../../../schemas/meta/object.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { isAlreadyExists, unlessGone } from '../write-errors.js';
import { type Attachment, attachmentSteps, mayBeInUse } from './attachment-decision.js';
import { AttachmentEvents, type AttachmentState } from './attachment-events.js';
import { type ClaimUser, usersView } from './storage-protection-controller.js';
import { claimsView, volumesView } from './volume-views.js';
import { assertReadable } from '../../../runtime/views/unreadable.js';

/** Poll interval. A node reports within one heartbeat that it has released a volume. */
const RECHECK_MS = 2_000;
const SHARED: readonly string[] = ['ReadWriteMany', 'ReadOnlyMany'];

interface Known extends Attachment, AttachmentState {
  readonly volume: string;
}

/** The `volume` index uses the volume's name. */
const attachmentsView: ViewSpec<Known> = {
  type: ATTACHMENTS,
  project({ metadata, spec, status }: KubeObject) {
    const { nodeName, source } = spec as { nodeName: string; source: { persistentVolumeName?: string } };
    if (!source.persistentVolumeName) return undefined;
    return {
      node: nodeName,
      volume: source.persistentVolumeName,
      isTerminating: metadata.deletionTimestamp !== undefined,
      isAttached: status?.attached === true,
      error: status?.attachError?.message,
    };
  },
  indexes: { volume: ({ volume }) => [volume] },
};

/** Contains only drivers with `attachRequired: false`. */
const detachedDriversView: ViewSpec<true> = {
  type: DRIVERS,
  project: ({ spec }: KubeObject) =>
    (spec as { attachRequired?: boolean }).attachRequired === false ? true : undefined,
};

type CsiVolume = PersistentVolume & { spec: { csi: NonNullable<PersistentVolume['spec']['csi']> } };

const isCsi = (volume: PersistentVolume | undefined): volume is CsiVolume => volume?.spec.csi !== undefined;

export class AttachDetachController implements Controller {
  readonly name = 'attachdetach-controller';
  readonly home = podsHome;
  readonly concurrency = 10;
  #context!: ControllerContext;
  #volumes!: View<PersistentVolume>;
  #users!: View<ClaimUser>;
  #attachments!: View<Known>;
  #detached!: View<true>;
  #events!: AttachmentEvents;

  async start(context: ControllerContext): Promise<void> {
    const { views } = context;
    const [volumes, claims, users, attachments, detached] = await Promise.all([
      views.of(volumesView),
      views.of(claimsView),
      views.of(usersView),
      views.of(attachmentsView),
      views.of(detachedDriversView),
    ]);
    this.#context = context;
    this.#volumes = volumes;
    this.#users = users;
    this.#attachments = attachments;
    this.#detached = detached;
    this.#events = new AttachmentEvents(context.events);
    attachments.onChange(({ before, after }) => {
      if (before && after) this.#events.changed(after.volume, before, after, this.#usersOf(after.volume, after.node));
    });
    context.watch(volumes, (volume, key) => (isCsi(volume) ? [key] : []));
    context.watch(attachments, ({ volume }) => [volume]);
    context.watch(users, (user) =>
      user.claims.flatMap((claim) => {
        const name = claims.get(claim)?.spec.volumeName;
        return name && isCsi(volumes.get(name)) ? [name] : [];
      }),
    );
  }

  async reconcile(name: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const volume = this.#volumes.get(name);
    if (!isCsi(volume)) return done;
    assertReadable(this.#attachments);
    if (volume.spec.claimRef) assertReadable(this.#users, volume.spec.claimRef.namespace);
    const known = [...this.#attachments.by('volume', name)];
    const isShared = volume.spec.accessModes?.some((mode) => SHARED.includes(mode)) ?? false;
    const { attach, detach, waiting } = attachmentSteps(this.#nodesOf(volume), known, isShared);
    const usersOn = (nodes: readonly string[]) => nodes.flatMap((node) => this.#usersOf(name, node));
    const holders = [...known.map(({ node }) => node), ...attach];
    this.#events.waiting(name, usersOn(waiting), usersOn(holders));
    for (const node of attach) await this.#attach(volume, node, client);
    const kept = await Promise.all(detach.map((node) => this.#detachUnlessInUse(volume, node, client)));
    return waiting.length > 0 || kept.includes(true) ? again(RECHECK_MS) : done;
  }

  /** Returns the nodes that need the volume attached: those with pods that use its claim. */
  #nodesOf({ metadata, spec: { csi } }: CsiVolume): readonly string[] {
    if (this.#detached.get(csi.driver) || metadata.deletionTimestamp) return [];
    return [...new Set(this.#usersOf(metadata.name).map(({ node }) => node))];
  }

  /** Returns the unfinished pods that use the volume's claim, optionally only on the node `wanted`. */
  #usersOf(volume: string, wanted?: string): readonly ClaimUser[] {
    const { claimRef } = this.#volumes.get(volume)?.spec ?? {};
    if (!claimRef) return [];
    const users = this.#users.by('claim', keyOf(claimRef.namespace, claimRef.name ?? ''));
    return [...users].filter(({ node, hasTerminated }) => !hasTerminated && (wanted === undefined || wanted === node));
  }

  async #attach({ metadata, spec }: CsiVolume, nodeName: string, client: ResourceClient): Promise<void> {
    const draft = {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'VolumeAttachment',
      metadata: { name: attachmentName(spec.csi, nodeName) },
      spec: { attacher: spec.csi.driver, nodeName, source: { persistentVolumeName: metadata.name } },
    };
    await client.create(ATTACHMENTS, draft).catch((error: unknown) => {
      if (!isAlreadyExists(error)) throw error;
    });
  }

  /**
   * Detaches the volume, or returns true if the node may still be using it. Third-party attachments are not deleted.
   */
  async #detachUnlessInUse({ spec: { csi } }: CsiVolume, name: string, client: ResourceClient): Promise<boolean> {
    const node = (await client.read('nodes', name))?.object as Node | undefined;
    if (mayBeInUse(node, volumeInUse(csi.driver, csi.volumeHandle), this.#context.clock.now())) return true;
    const attachment = attachmentName(csi, name);
    if (this.#attachments.get(attachment)) await unlessGone(client.delete(ATTACHMENTS, attachment));
    return false;
  }
}
