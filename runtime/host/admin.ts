/** Serves operators' queries about this host, both on the subject shared by all hosts and on this host's own. */
import type { Ask, Bus, Subscription } from '../../bus/bus.js';
import { adminHostSubject, adminSubject } from '../../bus/subjects.js';
import { BadRequestError } from '../../schemas/errors.js';
import type { HostReport } from '../../schemas/messages/admin.js';
import type { Clock, Timer } from '../process/clock.js';
import { AdminReports } from './admin-reports.js';
import type { RunningHost } from './start-host.js';

export interface HostAdminDependencies {
  readonly bus: Bus;
  readonly clock: Clock;
  readonly host: Omit<RunningHost, 'leave'>;
  /** Returns the current list of stored resource types. */
  readonly resourceTypes: () => readonly string[];
  readonly pid: number;
}

const sampleEveryMs = 1_000;
const samplesMax = 11;

interface Sample {
  readonly atMs: number;
  readonly commits: number;
}

export class HostAdmin {
  readonly reports: AdminReports;
  readonly #startedMs: number;
  readonly #samples: Sample[] = [];
  readonly #subscriptions: Subscription[] = [];
  #timer: Timer | undefined;

  constructor(private readonly dependencies: HostAdminDependencies) {
    this.reports = new AdminReports(dependencies.host, dependencies.resourceTypes);
    this.#startedMs = dependencies.clock.monotonic();
  }

  start(): void {
    const { bus, host } = this.dependencies;
    const handler = (ask: Ask) => this.#answer(ask);
    this.#subscriptions.push(
      bus.serveGather(adminSubject, handler),
      bus.serve(adminHostSubject(host.membership.host), handler),
    );
    this.#sample();
  }

  stop(): void {
    this.#timer?.cancel();
    for (const subscription of this.#subscriptions.splice(0)) subscription.unsubscribe();
  }

  report(): HostReport {
    const { membership, commits, resources, claims } = this.dependencies.host;
    return {
      host: membership.host,
      incarnation: membership.incarnation,
      pid: this.dependencies.pid,
      upMs: Math.round(this.dependencies.clock.monotonic() - this.#startedMs),
      mayAct: membership.mayAct(),
      isLeaving: membership.isLeaving,
      leasesLost: membership.leasesLost,
      living: membership.eligibleHosts().sort(),
      commits: commits.commits,
      commitsPerSecond: this.#rate(),
      pending: resources.pending,
      claimed: claims.claimed,
      types: this.reports.types(),
    };
  }

  async #answer({ method, message }: Ask): Promise<unknown> {
    if (method === 'report') return this.report();
    if (method === 'actor') return this.reports.actor(parseAddress(message));
    throw new BadRequestError(`unknown admin method ${method}`);
  }

  #sample(): void {
    const { clock, host } = this.dependencies;
    this.#samples.push({ atMs: clock.monotonic(), commits: host.commits.commits });
    if (this.#samples.length > samplesMax) this.#samples.shift();
    this.#timer = clock.after(sampleEveryMs, () => this.#sample());
  }

  #rate(): number {
    const [first] = this.#samples;
    const { clock, host } = this.dependencies;
    if (!first) return 0;
    const seconds = Math.max(1, (clock.monotonic() - first.atMs) / 1_000);
    return Math.round(((host.commits.commits - first.commits) / seconds) * 10) / 10;
  }
}

function parseAddress(message: unknown): string {
  const address = (message as { address?: unknown } | undefined)?.address;
  if (typeof address !== 'string' || address.length > 1_000) throw new BadRequestError('an actor address is required');
  return address;
}
