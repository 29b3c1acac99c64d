/** Keeps the verdict in the cluster's records, from which gateways serve it to the dashboard, problems and alerts. */
import { type Clock, repeatUntilAborted } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { FleetHealth } from '../../schemas/fleet/fleet-health.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import { HEALTH_SECRET, PUBLISH_HEALTH_EVERY_MS, type PublishedHealth } from '../../schemas/fleet/published-health.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import type { FleetRecords, Versioned } from '../state/fleet-records.js';
import { readStoreMap } from '../store/read-store-map.js';
import { judgeFleet } from './judge-fleet.js';
import { queryMemberHealth } from './query-member-health.js';

/** The publisher's interval, and its longest measurement. */
const TAKE_OVER_MS = PUBLISH_HEALTH_EVERY_MS + 10_000;
/** A single node only looks whether it has anything to publish. */
const IDLE_INTERVAL_MS = 60_000;

type Records = Pick<FleetRecords, 'read' | 'add' | 'replace' | 'remove'>;

export interface PublisherDependencies {
  readonly machine: string;
  readonly records: <T>(work: (records: Records) => Promise<T>) => Promise<T>;
  /** Whether the cluster has anything whose health the API could outlive. */
  readonly isWanted: () => Promise<boolean>;
  readonly measure: () => Promise<FleetHealth>;
  readonly clock: Clock;
}

/** Every voting node runs one. The last publisher continues, and another takes over if the record stops changing. */
export class HealthPublisher {
  #seen: { readonly version: string; readonly sinceMs: number } | undefined;
  #mayExist = true;

  constructor(private readonly deps: PublisherDependencies) {}

  /** Returns the delay until the next call. */
  async publish(): Promise<number> {
    const { records, isWanted, measure } = this.deps;
    if (!(await isWanted())) {
      if (this.#mayExist) await records((stored) => stored.remove(HEALTH_SECRET));
      this.#mayExist = false;
      return IDLE_INTERVAL_MS;
    }
    this.#mayExist = true;
    await records(async (stored) => {
      const before = await stored.read<PublishedHealth>(HEALTH_SECRET).catch(ignoreMalformed);
      if (before && !this.#isOwnTurn(before)) return;
      const record = this.#recordOf(await measure(), before?.value);
      if (before) await stored.replace(HEALTH_SECRET, 'health', record, before.version);
      else await stored.add(HEALTH_SECRET, 'health', record);
    });
    return PUBLISH_HEALTH_EVERY_MS;
  }

  /** By versions and this node's own timer, because the nodes' clocks may differ. */
  #isOwnTurn({ value, version }: Versioned<Partial<PublishedHealth>>): boolean {
    const nowMs = this.deps.clock.monotonic();
    if (this.#seen?.version !== version) this.#seen = { version, sinceMs: nowMs };
    return (value.publisher ?? this.deps.machine) === this.deps.machine || nowMs - this.#seen.sinceMs >= TAKE_OVER_MS;
  }

  #recordOf(health: FleetHealth, before: Partial<PublishedHealth> | undefined): PublishedHealth {
    const timeMs = Math.round(this.deps.clock.now());
    const faultsSinceMs =
      health.faults.length > 0 ? Math.min(Number(before?.faultsSinceMs) || timeMs, timeMs) : undefined;
    return { ...health, publisher: this.deps.machine, timeMs, faultsSinceMs };
  }
}

/** A record that was edited by hand is overwritten. */
function ignoreMalformed(error: unknown): Versioned<Partial<PublishedHealth>> {
  if (error instanceof SyntaxError) return { value: {}, version: '' };
  throw error;
}

interface MachineDependencies extends Pick<PublisherDependencies, 'records' | 'clock'> {
  readonly directory: FleetDirectory;
  readonly fleet: () => Fleet;
  readonly logger: Logger;
}

/** Runs until the signal aborts. Never rejects. */
export async function keepHealthPublished(deps: MachineDependencies, signal: AbortSignal): Promise<void> {
  const { directory, fleet, clock, logger } = deps;
  const publisher = new HealthPublisher({
    ...deps,
    machine: fleet().machine,
    isWanted: async () => fleet().controlMachines.length > 1 || (await readStoreMap(directory)).servers.length > 0,
    measure: async () => judgeFleet(fleet(), await queryMemberHealth(fleet(), directory, clock)),
  });
  // The first pause lets the processes start.
  let delayMs = PUBLISH_HEALTH_EVERY_MS;
  await repeatUntilAborted(
    clock,
    () => delayMs,
    signal,
    async () => {
      delayMs = await publisher.publish().catch((error: Error) => {
        logger.debug({ error: error.message }, "failed to publish the control plane's health");
        return PUBLISH_HEALTH_EVERY_MS;
      });
    },
  );
}
