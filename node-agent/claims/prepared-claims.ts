/**
 * Prepares a claim through its drivers when the first pod on this node needs it, and unprepares it after the last has
 * stopped. Each step is recorded before the driver is called, so the next agent finishes what this one began.
 */
import {
  type AllocatedClaim,
  type ContainerClaim,
  devicesKey,
  type PodClaims,
  type PreparedClaim,
} from '../../schemas/messages/prepared-claims.js';
import type { Pod } from '../../schemas/meta/object.js';
import { KeyedMutex } from '../../runtime/process/keyed-mutex.js';
import type { ClaimHost, ClaimRecord, DriverRecord, PodRecord, PreparedDevice } from './claim-host.js';

/** The devices that a container gets from one claim. */
export interface ContainerDevices {
  readonly claim: ClaimRecord;
  readonly devices: readonly (PreparedDevice & { readonly driver: string })[];
}

const driversOf = ({ devices }: AllocatedClaim): string[] => [...new Set(devices.map(({ driver }) => driver))];

const exclusiveDevicesOf = ({ devices }: AllocatedClaim): string[] =>
  devices.flatMap(({ driver, pool, device, adminAccess, shareID }) =>
    adminAccess || shareID ? [] : [`${driver}/${pool}/${device}`],
  );

export class PreparedClaims {
  /** Both are by UID. */
  readonly #claims = new Map<string, ClaimRecord>();
  readonly #pods = new Map<string, PodRecord>();
  /** By claim UID. */
  readonly #mutex = new KeyedMutex();
  #reports = 0;

  private constructor(
    private readonly host: ClaimHost,
    private readonly read: (pod: Pod) => Promise<PodClaims>,
  ) {}

  /** `read` asks the control plane for a pod's claims. */
  static async open(host: ClaimHost, read: (pod: Pod) => Promise<PodClaims>): Promise<PreparedClaims> {
    const opened = new PreparedClaims(host, read);
    const { claims = [], pods = [] } = (await host.load()) ?? {};
    for (const claim of claims) opened.#claims.set(claim.uid, claim);
    for (const pod of pods) opened.#pods.set(pod.uid, pod);
    return opened;
  }

  get podUids(): readonly string[] {
    return [...this.#pods.keys()];
  }

  /** Idempotent, and needs neither the control plane nor the drivers once it has succeeded in this boot. */
  async prepare(pod: Pod): Promise<void> {
    const known = this.#pods.get(pod.metadata.uid)?.claims ?? [];
    if (known.length > 0 && known.every((uid) => this.#isPrepared(this.#claims.get(uid)!))) return;
    let [found, reports]: [PodClaims | undefined, number] = [undefined, -1];
    // A report promises that this node prepares nothing else that was allocated before it.
    while (!found || reports !== this.#reports) {
      reports = this.#reports;
      found = await this.read(pod);
    }
    this.#add(pod, found);
    for (const { uid } of found.claims) await this.#mutex.run(uid, () => this.#prepareClaim(uid));
    await this.#save();
  }

  #isPrepared(claim: ClaimRecord): boolean {
    const isDone = (name: string) =>
      claim.drivers.some((driver) => driver.name === name && driver.prepared?.bootId === this.host.bootId);
    return driversOf(claim).every(isDone);
  }

  /** Throws if a device is still prepared for another claim, as it is while a force-deleted pod is stopping. */
  #add({ metadata: { name, uid } }: Pod, { claims, containers }: PodClaims): void {
    for (const claim of claims) {
      const known = this.#claims.get(claim.uid);
      if (known && devicesKey(known.devices) !== devicesKey(claim.devices))
        throw new Error(`other devices are still prepared for the resourceclaim "${claim.name}"`);
      const taken = [...this.#claims.values()].flatMap((other) => (other === known ? [] : exclusiveDevicesOf(other)));
      const conflict = exclusiveDevicesOf(claim).find((id) => taken.includes(id));
      if (conflict) throw new Error(`the device ${conflict} is still prepared for another claim`);
      // A pod whose driver was never called can be deleted without that driver.
      if (!known || !this.#isPrepared(known)) for (const driver of driversOf(claim)) this.host.driver(driver);
    }
    for (const claim of claims)
      if (!this.#claims.has(claim.uid)) this.#claims.set(claim.uid, { ...claim, drivers: [] });
    const uids = new Set([...(this.#pods.get(uid)?.claims ?? []), ...claims.map((claim) => claim.uid)]);
    this.#pods.set(uid, { name, uid, claims: [...uids], containers });
  }

  async #prepareClaim(uid: string): Promise<void> {
    const { bootId } = this.host;
    const claim = this.#claims.get(uid)!;
    for (const name of driversOf(claim)) {
      if (claim.drivers.some((driver) => driver.name === name && driver.prepared?.bootId === bootId)) continue;
      const driver = this.host.driver(name);
      await this.#record(uid, name, { name });
      await this.#record(uid, name, { name, prepared: { bootId, devices: await driver.prepare(claim) } });
    }
  }

  /** Unprepares the claims that no other pod uses. Call once the pod's containers have stopped. Idempotent. */
  async release(podUid: string): Promise<void> {
    for (const uid of this.#pods.get(podUid)?.claims ?? []) await this.#mutex.run(uid, () => this.#leave(podUid, uid));
    if (this.#pods.delete(podUid)) await this.#save();
  }

  async #leave(podUid: string, uid: string): Promise<void> {
    const isShared = () => this.#podsOf(uid).some((pod) => pod.uid !== podUid);
    const claim = this.#claims.get(uid);
    for (const { name } of claim && !isShared() ? claim.drivers : []) {
      const driver = this.host.driver(name);
      await this.#record(uid, name, { name });
      await driver.unprepare(claim!);
      await this.#record(uid, name, undefined);
    }
    // A pod that has joined meanwhile prepares the claim again.
    if (!isShared()) this.#claims.delete(uid);
    const pod = this.#pods.get(podUid);
    if (pod) this.#pods.set(podUid, { ...pod, claims: pod.claims.filter((other) => other !== uid) });
  }

  #podsOf(claimUid: string): PodRecord[] {
    return [...this.#pods.values()].filter(({ claims }) => claims.includes(claimUid));
  }

  #record(uid: string, name: string, record: DriverRecord | undefined): Promise<void> {
    const claim = this.#claims.get(uid)!;
    const others = claim.drivers.filter((driver) => driver.name !== name);
    this.#claims.set(uid, { ...claim, drivers: record ? [...others, record] : others });
    return this.#save();
  }

  #save(): Promise<void> {
    return this.host.save({ claims: [...this.#claims.values()], pods: [...this.#pods.values()] });
  }

  /** Returns the devices of those of the pod's container claims that `isWanted` selects. */
  devicesOf(podUid: string, isWanted: (use: ContainerClaim) => boolean): ContainerDevices[] {
    const uses = (this.#pods.get(podUid)?.containers ?? []).filter(isWanted);
    return [...Map.groupBy(uses, (use) => use.claim)].flatMap(([uid, ofClaim]) => {
      const claim = this.#claims.get(uid);
      const isUsed = ({ requests }: PreparedDevice) =>
        requests.length === 0 || ofClaim.some(({ request }) => request === undefined || requests.includes(request));
      const devices = (claim?.drivers ?? []).flatMap(({ name: driver, prepared }) =>
        (prepared?.devices ?? []).filter(isUsed).map((device) => ({ ...device, driver })),
      );
      return claim ? [{ claim, devices }] : [];
    });
  }

  /** Answers the scheduler, which asks after the store may have lost allocations. */
  report(): PreparedClaim[] {
    this.#reports++;
    return [...this.#claims.values()].map(({ namespace, name, uid, devices }) => ({
      namespace,
      name,
      uid,
      devices,
      pods: this.#podsOf(uid).map((pod) => ({ name: pod.name, uid: pod.uid })),
    }));
  }
}
