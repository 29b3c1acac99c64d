/**
 * Overloads one host of an otherwise healthy cluster. A busy host keeps its lease and sheds only users' creates and
 * updates. A hung, frozen or dead host loses its lease.
 */
import { hosts as limits } from '../../../schemas/limits.js';
import type { MemoryHostLeases } from '../../harness/stage/memory-host-leases.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { World } from '../../../simulator/world/world.js';
import type { HostFaults } from './host-faults.js';
import type { HostUser } from './host-user.js';
import type { SimHost } from './sim-host.js';

const BACKLOG_MS = 8_000;
/** Covers a renewal that is in flight. */
const MARGIN_MS = 50;

/** The processes that spend `STARVED_SHARE` of each stall waiting for a CPU. */
export const starved = new WeakSet<SimProcess>();
export const STARVED_SHARE = 0.9;

export interface OverloadStage {
  readonly world: World;
  readonly faults: HostFaults;
  readonly leases: MemoryHostLeases;
  readonly users: readonly HostUser[];
}

/** The host is running again when this resolves, possibly as a new incarnation. */
export async function checkOverload({ world, faults, leases, users }: OverloadStage, host: SimHost): Promise<void> {
  const random = world.random('overload');
  const wait = (ms: number) => sleep(world.nature.clock, ms);
  const [life, { incarnation }] = [host.life!, host.running!.membership];

  let isOn = true;
  faults.setBacklog(life, limits.queueDelayMaxMs * (1.2 + 6 * random.next()));
  const running = users.map((user) => user.run(() => isOn));
  await wait(BACKLOG_MS);
  isOn = false;
  await Promise.all(running);
  if (!host.running!.membership.isBehind) world.broken('a host notices that it is behind', life.name);
  faults.setBacklog(life, 0);
  if (world.seed % 3 === 1) starved.add(life);
  const stallMaxMs = limits.stallMaxMs + (starved.has(life) ? limits.cpuWaitMaxMs : 0);
  life.stall();
  await wait(random.next() * (stallMaxMs - limits.renewIntervalMs));
  life.thaw();
  await wait(limits.leaseTtlMs);
  if (!leases.isAlive(incarnation)) world.broken('a busy host keeps its lease', incarnation);
  if (host.running!.membership.isBehind) world.broken('a host notices that it has caught up', life.name);

  const fault = random.pick(['hung', 'frozen', 'dead'] as const);
  if (fault === 'hung') life.stall();
  else if (fault === 'frozen') life.freeze();
  else host.kill();
  await wait((fault === 'hung' ? stallMaxMs : 0) + limits.leaseTtlMs + MARGIN_MS);
  if (leases.isAlive(incarnation)) world.broken(`a ${fault} host loses its lease`, incarnation);
  life.thaw();
  host.start();
}
