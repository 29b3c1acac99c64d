/** Answers the queries of operators and gateways about this host (schemas/messages/admin.ts). */
import type { Ask, Bus, Subscription } from '../../bus/bus.js';
import { adminHostSubject, adminSubject, apiAdminSubject } from '../../bus/subjects.js';
import { BadRequestError } from '../../schemas/errors.js';
import {
  type ActorSearch,
  actorSearchLimits,
  type HostIdentity,
  type HostOverview,
  type HostReport,
} from '../../schemas/messages/admin.js';
import type { Clock, Timer } from '../process/clock.js';
import { searchActors } from './actor-search.js';
import { AdminFaults } from './admin-faults.js';
import { AdminReports, type ReportedHost } from './admin-reports.js';
import type { RunningHost } from './start-host.js';
import type { Transitions } from './transitions.js';
import type { Incident } from '../containment/incidents.js';
import type { IncidentRecord } from '../containment/incident-record.js';

export interface HostAdminDependencies {
  readonly bus: Bus;
  readonly clock: Clock;
  readonly host: ReportedHost & Pick<RunningHost, 'commits'> & { readonly claims: { readonly claimed: number } };
  /** Returns the current list of stored resource types. */
  readonly resourceTypes: () => readonly string[];
  readonly pid: number;
  readonly transitions?: Transitions;
  /** Stores the incidents of a gateway. */
  readonly incidents?: Pick<IncidentRecord, 'add'> | undefined;
  /** Whether the host currently accepts faults other than killed actors. */
  readonly allowsChaos?: () => boolean;
  /** When the host started, by the monotonic clock, if that was before this object was created. */
  readonly startedMs?: number;
}

const sampleEveryMs = 1_000;
const samplesMax = 11;

interface Sample {
  readonly atMs: number;
  readonly commits: number;
}

export class HostAdmin {
  readonly reports: AdminReports;
  readonly faults: AdminFaults;
  readonly #startedMs: number;
  readonly #samples: Sample[] = [];
  readonly #subscriptions: Subscription[] = [];
  #timer: Timer | undefined;

  constructor(private readonly dependencies: HostAdminDependencies) {
    this.reports = new AdminReports(dependencies.host, dependencies.resourceTypes);
    this.faults = new AdminFaults(dependencies.host, dependencies.transitions);
    this.#startedMs = dependencies.startedMs ?? dependencies.clock.monotonic();
  }

  start(): void {
    const { bus, host } = this.dependencies;
    const handler = (ask: Ask) => this.#answer(ask);
    this.#subscriptions.push(
      bus.serveGather(adminSubject, handler),
      bus.serve(adminHostSubject(host.membership.host), handler),
      bus.serveGather(apiAdminSubject, (ask) => this.answerGateway(ask)),
    );
    this.#sample();
  }

  /** Instead of `start`, for a caller that subscribes itself. The first rate is the average since the host started. */
  startSampling(): void {
    this.#samples.push({ atMs: this.#startedMs, commits: 0 });
    this.#timer = this.dependencies.clock.after(sampleEveryMs, () => {
      this.#samples.length = 0;
      this.#sample();
    });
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

  /** The gateway has authorized the request. Operators' NATS keys cannot send these. */
  async answerGateway(ask: Ask): Promise<unknown> {
    const { host, resourceTypes } = this.dependencies;
    if (ask.method === 'overview') return this.#overview();
    if (ask.method === 'killActor') return this.faults.killActor(parseAddress(ask.message));
    if (ask.method === 'addIncidents') return this.dependencies.incidents?.add(ask.message as Incident[]);
    if (ask.method !== 'search') return this.#answer(ask);
    return { ...this.#identity(), ...searchActors(host, this.reports, resourceTypes(), parseSearch(ask.message)) };
  }

  #identity(): HostIdentity {
    const { membership } = this.dependencies.host;
    return { host: membership.host, living: membership.eligibleHosts().sort() };
  }

  #overview(): HostOverview {
    const { host, transitions, allowsChaos } = this.dependencies;
    const lease = host.membership.mayAct() ? 'held' : 'lost';
    return {
      ...this.#identity(),
      lease: host.membership.isLeaving ? 'leaving' : lease,
      commitsPerSecond: this.#rate(),
      allowsChaos: allowsChaos?.() ?? false,
      types: this.reports.types().map(({ shards, ...type }) => ({
        ...type,
        shards: shards.map(({ slot, epoch, waiting }) => [slot, epoch, waiting] as const),
      })),
      transitions: transitions?.list() ?? [],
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

function parseSearch(message: unknown): ActorSearch {
  const { search, limit } = (message ?? {}) as Partial<ActorSearch>;
  const { lengthMax, rowsMax } = actorSearchLimits;
  if (typeof search !== 'string' || search.length > lengthMax || typeof limit !== 'number' || !(limit <= rowsMax))
    throw new BadRequestError('invalid actor search');
  return { search, limit };
}

function parseAddress(message: unknown): string {
  const address = (message as { address?: unknown } | undefined)?.address;
  if (typeof address !== 'string' || address.length > 1_000) throw new BadRequestError('an actor address is required');
  return address;
}
