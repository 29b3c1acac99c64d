/**
 * The invariants of the full simulation, checked at each commit: ownership (HostAudit), and the transitions of pods,
 * nodes and taints.
 */
import type { LogEntry } from '../../../runtime/snapshots/snapshot-store.js';
import type { KubeObject, Node, Pod } from '../../../schemas/meta/object.js';
import { BatchAudit } from '../batch-audit.js';
import { type AuditMark, HostAudit } from '../hosts/host-audit.js';
import { PodIdentityAudit } from '../pod-identity-audit.js';
import { cpuMillisOf, isFinishedPod, memoryBytesOf, type Room, roomOf } from '../pod-room.js';
import { QuotaAudit } from '../quota-audit.js';
import type { World } from '../../../simulator/world/world.js';
import { FullHistory, Stored } from './full-history.js';

const UNREACHABLE = 'node.kubernetes.io/unreachable';

/** A pod binding that the store lost: its node, and the time of the loss. */
export interface LostBind {
  readonly node: string;
  readonly atMs: number;
}

/** What the audit needs from the rest of the simulation. */
export interface Witness {
  /** Since when the node's agent has been continuously reachable, or undefined if it is unreachable. */
  reachableSinceMs(node: string): number | undefined;
  /** Called when a pod is bound. */
  bound(uid: string, key: string, node: string): void;
}

interface BoundPod {
  readonly node: string;
  readonly room: Room;
}

/** A node that has been reachable for this long must not be tainted: no message about its outage is still in flight. */
const REACHABLE_MS = 9_000;

export class FullAudit extends HostAudit {
  readonly history = new FullHistory();
  readonly batch: BatchAudit;
  readonly places: PodIdentityAudit;
  readonly #quotas: QuotaAudit;
  readonly counts = new Map<string, number>();
  /** Bindings that the store lost with its latest writes, by pod uid. */
  readonly lostBinds = new Map<string, LostBind>();
  readonly rooms = new Map<string, Room>();
  witness: Witness | undefined;
  /** Called after each commit of an object, with its previous state. */
  onCommit: ((type: string, object: KubeObject, before: KubeObject | undefined) => void) | undefined;
  lostAtMs = Number.NEGATIVE_INFINITY;
  readonly #bound = new Map<string, BoundPod>();
  readonly #nodeOfUid = new Map<string, string>();
  /** Maps a pod's uid to when it was bound or deleted. From then on, it needs no reservation. */
  readonly #fateMs = new Map<string, number>();
  readonly #keyOfUid = new Map<string, string>();

  constructor(private readonly theWorld: World) {
    super(theWorld);
    this.batch = new BatchAudit(theWorld);
    this.#quotas = new QuotaAudit(theWorld, (type) => this.history.current(type));
    this.places = new PodIdentityAudit(
      theWorld,
      (key) => this.history.current('pods').get(key)?.object as Pod | undefined,
    );
  }

  override durable(type: string, entries: readonly LogEntry[]): void {
    super.durable(type, entries);
    for (const log of entries) {
      const stored = new Stored(log, this.theWorld.elapsedMs);
      const before = this.history.append(type, stored);
      if (type === 'pods' && stored.object) this.theWorld.trace.add(`    ${summaryOf(stored.object as Pod)}`);
      if (type === 'pods') this.#pod(stored, before);
      if (type === 'nodes') this.#node(stored, before);
      if (stored.object) this.onCommit?.(type, stored.object, before?.object);
      if (stored.object) this.batch.committed(type, stored.object, log.kind === 'delete');
      if (stored.object) this.#quotas.committed(type, stored.object, log.kind === 'delete', before?.object);
    }
  }

  override restored(mark: AuditMark): void {
    super.restored(mark);
    const atMs = (this.lostAtMs = this.theWorld.elapsedMs);
    this.history.restore(new Map([...mark].map(([type, log]) => [type, log.map(({ entry }) => entry)])), atMs);
    this.batch.restored((type, resourceVersion) => this.at(type, resourceVersion) !== undefined);
    this.#quotas.restored();
    const before = new Map(this.#nodeOfUid);
    this.#bound.clear();
    this.#nodeOfUid.clear();
    this.#fateMs.clear();
    for (const { object } of this.history.current('pods').values()) this.#enter(object as Pod);
    for (const uid of this.rooms.keys()) if (!this.pod(uid)) this.#forget(uid, atMs);
    for (const [uid, node] of before) if (this.#nodeOfUid.get(uid) !== node) this.lostBinds.set(uid, { node, atMs });
  }

  /** Records a pod that the store lost. Its node may run it until the agent learns of the loss. */
  #forget(uid: string, atMs: number): void {
    this.#fateMs.set(uid, atMs);
    this.places.force(uid);
  }

  count(what: string): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
  }

  /** Returns the pod as currently stored. */
  pod(uid: string): Pod | undefined {
    const pod = this.history.current('pods').get(this.#keyOfUid.get(uid) ?? '')?.object as Pod | undefined;
    return pod?.metadata.uid === uid ? pod : undefined;
  }

  fateMs(uid: string): number | undefined {
    return this.#fateMs.get(uid);
  }

  /** Sums the requests of the unfinished pods bound to a node. */
  use(name: string): Room {
    const used = { cpuMillis: 0, memoryBytes: 0, pods: 0 };
    for (const { node, room } of this.#bound.values()) {
      if (node !== name) continue;
      used.cpuMillis += room.cpuMillis;
      used.memoryBytes += room.memoryBytes;
      used.pods += 1;
    }
    return used;
  }

  #enter(pod: Pod): void {
    const { uid, namespace, name } = pod.metadata;
    const node = pod.spec.nodeName;
    this.#keyOfUid.set(uid, `${namespace}/${name}`);
    this.rooms.set(uid, roomOf(pod));
    if (!node) return;
    this.#nodeOfUid.set(uid, node);
    if (isFinishedPod(pod)) this.#bound.delete(uid);
    else this.#bound.set(uid, { node, room: roomOf(pod) });
  }

  #pod({ log, object, atMs }: Stored, before: Stored | undefined): void {
    if (!object) return;
    const pod = object as Pod;
    const { uid } = pod.metadata;
    const node = pod.spec.nodeName;
    if (log.kind === 'delete') {
      this.#bound.delete(uid);
      this.#fateMs.set(uid, atMs);
      return;
    }
    const known = this.#nodeOfUid.get(uid);
    if (known !== undefined && node !== known)
      return this.theWorld.broken('a pod is bound at most once', `${log.key} ${uid}: ${known}, then ${node}`);
    const isBind = node !== undefined && (before?.object as Pod | undefined)?.spec.nodeName !== node;
    this.#enter(pod);
    if (isBind) this.#wasBound(pod, node, atMs);
  }

  #wasBound({ metadata: { uid, namespace, name } }: Pod, node: string, atMs: number): void {
    this.#fateMs.set(uid, atMs);
    this.count('bind');
    const lost = this.lostBinds.get(uid);
    if (lost) this.count(lost.node === node ? 're-bind' : 'bind elsewhere after a loss');
    this.#capacity(node);
    this.witness?.bound(uid, `${namespace}/${name}`, node);
  }

  /** The pods bound to a node must fit its allocatable resources. */
  #capacity(name: string): void {
    const node = this.history.current('nodes').get(name)?.object as Node | undefined;
    const allocatable = node?.status?.allocatable;
    if (!allocatable) return;
    const used = this.use(name);
    const fits =
      used.cpuMillis <= cpuMillisOf(allocatable['cpu']) &&
      used.memoryBytes <= memoryBytesOf(allocatable['memory']) &&
      used.pods <= Number(allocatable['pods']);
    if (!fits)
      this.theWorld.broken(
        'no node is over-committed',
        `${name}: ${JSON.stringify(used)} of ${JSON.stringify(allocatable)}`,
      );
  }

  /** Only an unreachable node may get the unreachable taint. */
  #node({ object, log }: Stored, before: Stored | undefined): void {
    if (log.kind !== 'put' || !isTainted(object) || isTainted(before?.object)) return;
    this.count('taint');
    const { name } = object!.metadata;
    const sinceMs = this.witness?.reachableSinceMs(name);
    if (sinceMs !== undefined && this.theWorld.elapsedMs - sinceMs > REACHABLE_MS)
      this.theWorld.broken('a responsive node is not tainted', `${name} answers since ${Math.round(sinceMs)} ms`);
  }
}

const summaryOf = ({ metadata: { namespace, name, uid, deletionTimestamp }, spec, status }: Pod): string =>
  `${namespace}/${name} ${uid} on ${spec.nodeName ?? 'no node'}, ${status?.phase} ${deletionTimestamp ? 'deleting' : ''}`;

const isTainted = (node: KubeObject | undefined): boolean =>
  (node as Node | undefined)?.spec?.taints?.some(({ key }) => key === UNREACHABLE) ?? false;
