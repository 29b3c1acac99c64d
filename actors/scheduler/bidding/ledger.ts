/**
 * Tracks the resources in use on a pool's nodes: by pods observed as bound, and by reservations that no view shows yet.
 * Only the bidder writes it. A reservation never expires: it ends when it is released or the pod is observed
 * (docs/concepts/protocol.md, Controllers, scheduler, nodes).
 */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import { SparseMap } from '../../../schemas/meta/sparse.js';
import type { NodeUse } from '../filters/filter-failure.js';
import type { NodeFacts } from '../facts/node-facts.js';

interface Entry {
  readonly node: string;
  readonly request: PodRequest;
  /** False for a reservation; true once a view shows the pod bound. */
  isObserved: boolean;
}

export class Use implements NodeUse {
  cpuMillis = 0;
  memoryBytes = 0;
  pods = 0;
  scoredCpuMillis = 0;
  scoredMemoryBytes = 0;
  readonly others = new SparseMap<string, number>();
  readonly ports = new SparseMap<string, Map<string, number>>();

  change(request: PodRequest, sign: 1 | -1): void {
    this.cpuMillis += sign * request.cpuMillis;
    this.memoryBytes += sign * request.memoryBytes;
    this.pods += sign;
    this.scoredCpuMillis += sign * request.scoredCpuMillis;
    this.scoredMemoryBytes += sign * request.scoredMemoryBytes;
    for (const resource in request.others) {
      const amount = request.others[resource] ?? 0;
      this.others.set(resource, (this.others.get(resource) ?? 0) + sign * amount);
    }
    for (const { ip, protocol, port } of request.hostPorts) this.#changePort(`${protocol}/${port}`, ip, sign);
  }

  #changePort(port: string, ip: string, sign: 1 | -1): void {
    let addresses = this.ports.get(port);
    if (!addresses) this.ports.set(port, (addresses = new Map()));
    const count = (addresses.get(ip) ?? 0) + sign;
    if (count > 0) addresses.set(ip, count);
    else addresses.delete(ip);
    if (addresses.size === 0) this.ports.delete(port);
  }
}

/** A node that the bidder may offer. */
export interface LedgerNode {
  facts: NodeFacts;
  readonly use: Use;
}

export class Ledger {
  readonly #nodes = new Map<string, LedgerNode>();
  /** By pod UID. Includes pods on nodes that are not in `#nodes`. */
  readonly #entries = new Map<string, Entry>();
  readonly #uses = new Map<string, Use>();

  get nodes(): Iterable<LedgerNode> {
    return this.#nodes.values();
  }

  node(name: string): LedgerNode | undefined {
    return this.#nodes.get(name);
  }

  #useOf(node: string): Use {
    let use = this.#uses.get(node);
    if (!use) this.#uses.set(node, (use = new Use()));
    return use;
  }

  /** Adds a node that may be offered, or updates its facts. */
  setNode(facts: NodeFacts): void {
    const node = this.#nodes.get(facts.name);
    if (node) node.facts = facts;
    else this.#nodes.set(facts.name, { facts, use: this.#useOf(facts.name) });
  }

  /** Stops offering a node. Its pods stay counted, because they may still be running and the node may return. */
  dropNode(name: string): void {
    this.#nodes.delete(name);
    if (this.#uses.get(name)?.pods === 0) this.#uses.delete(name);
  }

  has(uid: string): boolean {
    return this.#entries.has(uid);
  }

  reserve(uid: string, node: string, request: PodRequest): void {
    this.#upsert(uid, node, request, false);
  }

  /** Records that a view shows the pod bound, replacing any reservation. */
  observe(uid: string, node: string, request: PodRequest): void {
    this.#upsert(uid, node, request, true);
  }

  #upsert(uid: string, node: string, request: PodRequest, isObserved: boolean): void {
    const entry = this.#entries.get(uid);
    if (entry?.node === node && entry.request === request) {
      entry.isObserved ||= isObserved;
      return;
    }
    if (entry) this.#useOf(entry.node).change(entry.request, -1);
    this.#entries.set(uid, { node, request, isObserved });
    this.#useOf(node).change(request, 1);
  }

  /** Temporarily stops counting a pod. Returns a function that counts it again. */
  exclude(uid: string): () => void {
    const entry = this.#entries.get(uid);
    if (!entry) return () => {};
    const use = this.#useOf(entry.node);
    use.change(entry.request, -1);
    return () => use.change(entry.request, 1);
  }

  /** Removes a pod that was deleted or has finished. Leaves a reservation in place. */
  removeObserved(uid: string): void {
    if (this.#entries.get(uid)?.isObserved) this.release(uid);
  }

  /**
   * Releases the pod's reservation, but keeps a pod that was observed as bound. Call when the bind has failed, or when
   * the view has passed the bind's revision: if it does not show the pod by then, the pod is gone.
   */
  releaseReservation(uid: string): void {
    if (this.#entries.get(uid)?.isObserved === false) this.release(uid);
  }

  /** Removes the pod unconditionally. The caller must be certain that it no longer uses the node. */
  release(uid: string): void {
    const entry = this.#entries.get(uid);
    if (!entry) return;
    this.#entries.delete(uid);
    const use = this.#useOf(entry.node);
    use.change(entry.request, -1);
    if (use.pods === 0 && !this.#nodes.has(entry.node)) this.#uses.delete(entry.node);
  }
}
