/** A DRA driver and the agent's records on one simulated node. Both outlive the agent. */
import type { ClaimDriver, ClaimHost, ClaimRecords } from '../../../node-agent/claims/claim-host.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { AllocatedClaim } from '../../../schemas/messages/prepared-claims.js';
import type { FullMachine } from '../full/full-machine.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { World } from '../../../simulator/world/world.js';

const FAILURES = 0.1;

export class SimDriver implements ClaimDriver {
  /** By claim UID. */
  readonly prepared = new Map<string, AllocatedClaim>();
  readonly #random: SeededRandom;
  /** Every claim that a pod has had on this node, by pod UID. */
  readonly #claimsOfPod = new Map<string, readonly string[]>();
  #records: ClaimRecords | undefined;

  constructor(
    private readonly machine: FullMachine,
    private readonly world: World,
    private readonly onPrepared: () => void,
  ) {
    this.#random = world.random(`driver on ${machine.name}`);
    machine.claimHostOf = (life) => this.#hostOf(life);
    machine.runtime.watch(({ kind, pod }) => {
      const claims = this.#claimsOfPod.get(pod.uid) ?? [];
      if (kind === 'started' && !(claims.length > 0 && claims.every((uid) => this.prepared.has(uid))))
        world.broken('a container starts only with its devices', `${pod.name} on ${machine.name}`);
    });
  }

  #hostOf(life: SimProcess): ClaimHost {
    const driver = life.scoped<ClaimDriver>(this);
    const disk = life.scoped({ save: (records: ClaimRecords) => this.#save(records) });
    return {
      bootId: 'boot',
      hasRecords: (this.#records?.pods.length ?? 0) > 0,
      load: async () => this.#records,
      save: disk.save,
      driver: () => driver,
    };
  }

  async #save(records: ClaimRecords): Promise<void> {
    this.#records = records;
    for (const { uid, claims } of records.pods) if (claims.length > 0) this.#claimsOfPod.set(uid, claims);
  }

  async prepare(claim: AllocatedClaim): Promise<[]> {
    const devices = claim.devices.map(({ device }) => device).join(',');
    this.world.trace.add(`${this.machine.name} prepares ${claim.name}: ${devices}`);
    this.prepared.set(claim.uid, claim);
    this.onPrepared();
    await this.#work();
    return [];
  }

  async unprepare({ uid, name }: AllocatedClaim): Promise<void> {
    for (const [pod, claims] of this.#claimsOfPod)
      if (claims.includes(uid) && this.machine.runs(pod))
        this.world.broken('no device is unprepared while its pod runs', `${name} on ${this.machine.name}`);
    await this.#work();
    this.world.trace.add(`${this.machine.name} unprepares ${name}`);
    this.prepared.delete(uid);
  }

  async #work(): Promise<void> {
    await sleep(this.machine.hardware.clock, this.#random.next() * this.#random.pick([5, 300]));
    if (!this.machine.isCalm && this.#random.chance(FAILURES)) throw new Error('the driver has failed');
  }
}
