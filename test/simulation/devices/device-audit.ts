/** The invariants of the device simulation. */
import { RESOURCE_CLAIMS } from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { ResourceClaim } from '../../../schemas/kinds/devices/resource-claim.js';
import { type AllocatedDevice, devicesKey } from '../../../schemas/messages/prepared-claims.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { FullWorld } from '../full/full-world.js';
import { type DeviceKind, findOvercommitted, hasFree } from './device-catalog.js';
import { SimDriver } from './sim-driver.js';

const devicesOf = ({ status }: ResourceClaim): readonly AllocatedDevice[] => status?.allocation?.devices?.results ?? [];

export class DeviceAudit {
  /** Called after each commit of a claim. */
  onClaim: (claim: ResourceClaim) => void = () => {};
  readonly #drivers: readonly SimDriver[];

  constructor(private readonly cluster: FullWorld) {
    const { machines, world, audit } = cluster;
    this.#drivers = [...machines.values()].map((machine) => new SimDriver(machine, world, () => this.#checkPrepared()));
    audit.onCommit = (type, object, before) => {
      if (type === RESOURCE_CLAIMS) this.#committed(object, before);
    };
  }

  get #claims(): ResourceClaim[] {
    return [...this.cluster.audit.history.current(RESOURCE_CLAIMS).values()].map(({ object }) => object!);
  }

  get pods(): Pod[] {
    return [...this.cluster.audit.history.current('pods').values()].map(({ object }) => object as Pod);
  }

  /** A claim that is prepared on several nodes counts once. */
  get #prepared() {
    const all = this.#drivers.flatMap(({ prepared }) => [...prepared.values()]);
    return [...new Map(all.map((claim) => [`${claim.uid} ${devicesKey(claim.devices)}`, claim])).values()];
  }

  #committed(claim: ResourceClaim, before: ResourceClaim | undefined): void {
    const { world, audit } = this.cluster;
    const { metadata, status } = claim;
    const consumers = status?.reservedFor?.map(({ name }) => name) ?? [];
    world.trace.add(`    ${metadata.name} has [${devicesKey(devicesOf(claim))}] for [${consumers.join(',')}]`);
    if (status?.allocation && !before?.status?.allocation) {
      const isRestored = this.#prepared.some(({ uid }) => uid === metadata.uid);
      audit.count(isRestored ? 'allocation restored' : 'allocation');
    }
    const device = findOvercommitted(this.#claims.flatMap(devicesOf));
    if (device) world.broken('no device is allocated twice', `${device}, last to ${metadata.name}`);
    this.onClaim(claim);
  }

  /** Unlike the stored allocations, this also covers those that the store has lost. */
  #checkPrepared(): void {
    const device = findOvercommitted(this.#prepared.flatMap(({ devices }) => devices));
    if (device) this.cluster.world.broken('no device is prepared for two claims', device);
  }

  /** Lists the differences from the desired state. Valid only while there are no faults. */
  problems(): string[] {
    const [claims, pods, nodes] = [this.#claims, this.pods, [...this.cluster.machines.keys()]];
    const running = pods.filter(({ spec, status }) => spec.nodeName && status?.phase === 'Running');
    const isInUse = ({ status }: ResourceClaim) =>
      status?.reservedFor?.length &&
      status.reservedFor.every(({ uid }) => running.some((pod) => pod.metadata.uid === uid));
    const allocated = claims.filter(({ status }) => status?.allocation);
    const keyOf = (uid: string, devices: readonly AllocatedDevice[]) => `${uid} ${devicesKey(devices)}`;
    const stored = new Set(allocated.map((claim) => keyOf(claim.metadata.uid, devicesOf(claim))));
    const couldRun = ({ metadata }: Pod) =>
      hasFree(metadata.labels!['kind'] as DeviceKind, claims.flatMap(devicesOf), nodes);
    const isOrphan = ({ metadata }: ResourceClaim) =>
      metadata.ownerReferences?.some(({ uid }) => !this.cluster.audit.pod(uid));
    const names = (objects: readonly { metadata: { name: string } }[], problem: string) =>
      objects.map(({ metadata }) => `${metadata.name} ${problem}`);
    return [
      ...names(
        [...pods, ...claims].filter(({ metadata }) => metadata.deletionTimestamp),
        'is terminating',
      ),
      ...names(
        pods.filter((pod) => !running.includes(pod) && couldRun(pod)),
        'waits although a device is free',
      ),
      ...names(
        allocated.filter((claim) => !isInUse(claim)),
        'is allocated to a pod that does not run',
      ),
      ...names(claims.filter(isOrphan), 'has outlived its pod'),
      ...this.#prepared.flatMap(({ uid, name, devices }) =>
        stored.has(keyOf(uid, devices)) ? [] : [`${name} is still prepared`],
      ),
    ];
  }
}
