/**
 * Accounts for the resources that a node's pods use and checks whether another pod fits. Like the kubelet, it repeats
 * the scheduler's check.
 */
import { type Amounts, podRequests } from '../../schemas/kinds/pod/pod-requests.js';
import { CLASS_RESOURCE_PREFIX, isClaimedResource } from '../../schemas/kinds/devices/claims-of-pod.js';
import { isExtendedResource } from '../../schemas/kinds/resource-names.js';
import type { Pod } from '../../schemas/meta/object.js';
import { SparseMap } from '../../schemas/meta/sparse.js';
import { type PodFootprint, footprintOf, portsOf } from '../pod/pod-footprint.js';
import type { PodVerdict } from '../pod/pod-status.js';
import type { Shortfall } from './preemption.js';

interface Shortage {
  readonly name: string;
  readonly requested: number;
  readonly used: number;
  readonly capacity: number;
}

const textOf = ({ name, requested, used, capacity }: Shortage): string =>
  `Node didn't have enough resource: ${name}, requested: ${requested}, used: ${used}, capacity: ${capacity}`;

export class ResourceLedger {
  readonly #holdings = new Map<string, Pick<PodFootprint, 'amounts' | 'ports'>>();
  readonly #used: Record<string, number> = {};
  readonly #ports = new SparseMap<string, number>();

  /** The amounts change while the node runs, for example when huge pages are reserved. */
  constructor(private readonly allocatable: () => Amounts) {}

  /** Returns why the pod does not fit, or undefined if it does. */
  findFitProblem(pod: Pod): PodVerdict | undefined {
    if (this.#holdings.has(pod.metadata.uid)) return undefined;
    const [shortage] = this.#shortages(pod, { pods: 1 });
    if (shortage) return { reason: `OutOf${shortage.name}`, message: textOf(shortage) };
    if (!portsOf(pod).some((port) => this.#taken(port))) return undefined;
    const message = "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports";
    return { reason: 'NodePorts', message };
  }

  /**
   * Returns the resources that other pods would have to release for this pod. Empty if that would not help because a
   * host port is taken.
   */
  shortfallsFor(pod: Pod): readonly Shortfall[] {
    if (portsOf(pod).some((port) => this.#taken(port))) return [];
    return this.#shortages(pod, { pods: 1 }).map(({ name, requested, used, capacity }) => ({
      name,
      amount: requested + used - capacity,
    }));
  }

  /**
   * Replaces a pod's allocation with its current requests. If they do not fit, the allocation stays and the result is
   * `Deferred` (until resources are released) or `Infeasible`.
   */
  resize(pod: Pod): PodVerdict | undefined {
    const held = this.#holdings.get(pod.metadata.uid);
    if (!held) return undefined;
    const shortages = this.#shortages(pod, {}, held.amounts);
    const never = shortages.find(({ requested, capacity }) => requested > capacity);
    if (never) {
      const { name, requested, capacity } = never;
      const message = `Node didn't have enough capacity: ${name}, requested: ${requested}, capacity: ${capacity}`;
      return { reason: 'Infeasible', message };
    }
    if (shortages[0]) return { reason: 'Deferred', message: textOf(shortages[0]) };
    this.release(pod.metadata.uid);
    this.hold(pod);
    return undefined;
  }

  /** Returns the resources that do not fit alongside other pods. A pod may always keep what it already holds. */
  #shortages(pod: Pod, extra: Amounts, held: Amounts = {}): Shortage[] {
    const need = { ...extra, ...podRequests(pod.spec) };
    const shortages: Shortage[] = [];
    for (const name in need) {
      if (!this.#counts(name) || isClaimedResource(pod, name)) continue;
      const requested = need[name]!;
      const own = held[name] ?? 0;
      const used = name === 'pods' ? this.#holdings.size : (this.#used[name] ?? 0) - own;
      const capacity = this.allocatable()[name] ?? 0;
      if (requested > own && used + requested > capacity) shortages.push({ name, requested, used, capacity });
    }
    return shortages;
  }

  /**
   * Clients may advertise extended resources in the Node's status that the agent does not know. Only the scheduler
   * accounts for those.
   */
  #counts(name: string): boolean {
    return (
      this.allocatable()[name] !== undefined || !(isExtendedResource(name) || name.startsWith(CLASS_RESOURCE_PREFIX))
    );
  }

  hold(pod: Pod): void {
    if (!this.#holdings.has(pod.metadata.uid)) this.allocateFootprint(pod.metadata.uid, footprintOf(pod));
  }

  /** Allocates resources for a pod of which only the footprint is known. */
  allocateFootprint(uid: string, { amounts, ports }: Pick<PodFootprint, 'amounts' | 'ports'>): void {
    if (this.#holdings.has(uid)) return;
    for (const name in amounts) this.#used[name] = (this.#used[name] ?? 0) + amounts[name]!;
    for (const port of ports) this.#ports.set(port, (this.#ports.get(port) ?? 0) + 1);
    this.#holdings.set(uid, { amounts, ports });
  }

  release(uid: string): void {
    const holding = this.#holdings.get(uid);
    if (!holding) return;
    this.#holdings.delete(uid);
    for (const name in holding.amounts) this.#used[name]! -= holding.amounts[name]!;
    for (const port of holding.ports) {
      const left = (this.#ports.get(port) ?? 1) - 1;
      if (left > 0) this.#ports.set(port, left);
      else this.#ports.delete(port);
    }
  }

  /** The wildcard address conflicts with every address. */
  #taken(port: string): boolean {
    const [protocol, number, ip] = port.split('/');
    for (const held of this.#ports.keys()) {
      const [otherProtocol, otherNumber, otherIP] = held.split('/');
      if (protocol !== otherProtocol || number !== otherNumber) continue;
      if (ip === otherIP || ip === '0.0.0.0' || otherIP === '0.0.0.0') return true;
    }
    return false;
  }
}
