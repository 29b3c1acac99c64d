/** Measures this control-plane node on request. Nothing runs or stays connected between requests. */
import { statfs } from 'node:fs/promises';
import path from 'node:path';
import type { Clock } from '../../runtime/process/clock.js';
import { controlPlaneAddress, type Fleet } from '../../schemas/fleet/machines.js';
import type { MemberHealth, PartHealth } from '../../schemas/fleet/member-health.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { readProcessStatus } from '../state/process-status.js';
import { catchingUp, PROBE_DEADLINE_MS, withDeadline } from './probe.js';

/** Requests within this time share a measurement, which bounds the number that run at once. */
const SHARED_MS = 250;
const RECENT_EXIT_MS = 5 * 60_000;
/** A process that has exited this often is in a crash loop, until it has run for longer than the longest back-off. */
const CRASH_LOOP_EXITS = 3;
const STABLE_MS = 30_000;

export class OwnHealth {
  #latest: { readonly startedMs: number; readonly record: Promise<Omit<MemberHealth, 'timeMs'>> } | undefined;
  readonly #workedMs = new Map<string, number>();

  constructor(
    private readonly directory: FleetDirectory,
    private readonly fleet: () => Fleet,
    private readonly clock: Clock,
  ) {}

  /** Takes up to a second on a healthy node, and a few seconds if a part hangs. Call it only on a control-plane node. */
  async measure(): Promise<MemberHealth> {
    const nowMs = this.clock.monotonic();
    if (!this.#latest || nowMs - this.#latest.startedMs > SHARED_MS)
      this.#latest = { startedMs: nowMs, record: this.#probe() };
    return { ...(await this.#latest.record), timeMs: this.clock.now() };
  }

  /** The monotonic start time of the latest measurement, by any caller, in which the part worked. */
  lastWorkedMs(name: string): number {
    return this.#workedMs.get(name) ?? Number.NEGATIVE_INFINITY;
  }

  async #probe(): Promise<Omit<MemberHealth, 'timeMs'>> {
    const { directory, clock } = this;
    const fleet = this.fleet();
    const startedMs = clock.monotonic();
    // The clients of Redis and NATS are loaded on first use.
    const { probeMember } = await import('./probe-member.js');
    const [probed, freeDiskBytes] = await Promise.all([
      probeMember({ fleet, address: controlPlaneAddress(fleet)!, directory, clock, deadlineMs: PROBE_DEADLINE_MS }),
      withDeadline(clock, () => measureFreeDisk(fleet.data)).catch(() => 0),
    ]);
    const { exits = {} } = readProcessStatus(fleet.data);
    const parts = Object.entries(probed.parts).map(
      ([name, part]) => [name, withRestarts(part, exits[name] ?? [], clock.now())] as const,
    );
    for (const [name, { isWorking }] of parts) if (isWorking) this.#workedMs.set(name, startedMs);
    return { ...probed, parts: Object.fromEntries(parts), freeDiskBytes };
  }
}

/** A process in a crash loop may respond between two crashes. Pure. */
export function withRestarts(part: PartHealth, exitsMs: readonly number[], nowMs: number): PartHealth {
  const agesMs = exitsMs.map((exitMs) => nowMs - exitMs).filter((ageMs) => ageMs >= 0 && ageMs < RECENT_EXIT_MS);
  const restarts = agesMs.length;
  if (restarts === 0) return part;
  if (restarts < CRASH_LOOP_EXITS || Math.min(...agesMs) > STABLE_MS) return { ...part, restarts };
  if (part.isWorking) return { ...catchingUp('has only just started after repeated crashes'), restarts };
  return { ...part, reason: `${part.reason}, and keeps exiting`, restarts };
}

/** Redis and etcd may have disks of their own. A file system without free inodes counts as full. */
async function measureFreeDisk(data: string): Promise<number> {
  const ofServers = ['redis', 'voter'].map((name) => statfs(path.join(data, name)).catch(() => []));
  const disks = (await Promise.all([statfs(data), ...ofServers])).flat();
  return Math.min(...disks.map(({ bavail, bsize, files, ffree }) => (files > 0 && ffree === 0 ? 0 : bavail * bsize)));
}
