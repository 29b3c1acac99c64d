/**
 * Kubernetes' API Priority and Fairness. FlowSchemas assign requests to priority levels, and each level limits how many
 * of its requests run concurrently.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { Turn } from '../../runtime/process/turn.js';
import type { ResourceCache, ResourceCaches } from '../../runtime/views/resource-cache.js';
import { MANDATORY_LEVELS } from '../../schemas/kinds/flow-control/flow-control-objects.js';
import type { AccessAttributes } from '../access/authorizer.js';
import type { Query } from '../query.js';
import { estimateSeats } from './estimate-seats.js';
import { Classifier, type Flow } from './classifier.js';
import { ExemptWrites } from './exempt-writes.js';
import { FairSeats } from './fair-seats.js';
import { FlowCounts } from './flow-counts.js';
import { type LevelLimits, type PriorityLevel, seatLimits } from './seat-limits.js';
import { FlowTicket } from './flow-ticket.js';
import { TeamPacing } from './team-pacing.js';

export interface FairnessDependencies {
  readonly caches: ResourceCaches & { readonly isSoleWriter?: boolean };
  readonly clock: Clock;
  readonly turn: Turn;
}

const SCHEMAS = 'flowschemas.flowcontrol.apiserver.k8s.io';
const LEVELS = 'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io';
/** kube-apiserver's defaults: 400 read-only plus 200 mutating requests. */
const SEATS_MAX = 600;

export class Fairness {
  readonly seats: FairSeats;
  /** Absent in an embedded cluster, where a busy process simply reads fewer requests. */
  readonly exemptWrites: ExemptWrites | undefined;
  readonly pacing: TeamPacing;
  readonly counts = new FlowCounts();
  #classifier: Classifier | undefined;
  #limits: ReadonlyMap<string, LevelLimits> = new Map();
  #stored: Promise<readonly [ResourceCache, ResourceCache]> | undefined;

  constructor(
    readonly deps: FairnessDependencies,
    private readonly seatsMax = SEATS_MAX,
  ) {
    this.seats = new FairSeats(deps.clock);
    this.pacing = new TeamPacing(deps.clock, deps.turn);
    this.exemptWrites = deps.caches.isSoleWriter ? undefined : new ExemptWrites(deps.clock);
  }

  /** Call once per request. */
  visit(bodyBytes: number): FlowTicket {
    return new FlowTicket(this, bodyBytes);
  }

  /** Returns undefined if `load` must be called first. */
  flowOf(attributes: AccessAttributes): Flow | undefined {
    return this.#classifier?.flowOf(attributes);
  }

  /** Loads the schemas and levels. Idempotent. Returns false if they cannot be read; requests are then not limited. */
  async load(): Promise<boolean> {
    this.#stored ??= this.#follow();
    const stored = await this.#stored.catch(() => undefined);
    if (!stored) this.#stored = undefined;
    if (!stored || this.#classifier) return stored !== undefined;
    const [schemas, levels] = stored.map((cache) => cache.list().map(({ object }) => object));
    this.#classifier = new Classifier(schemas!, levels!, this.counts);
    const all = new Map<string, PriorityLevel>(
      [...MANDATORY_LEVELS, ...levels!].map((level) => [level.metadata.name, level]),
    );
    const limits = seatLimits([...all.values()], this.seatsMax);
    this.#limits = new Map(limits.map((limit) => [limit.name, limit]));
    this.seats.setLimits(limits);
    return true;
  }

  seatsOf(attributes: AccessAttributes, { level }: Flow, query: Query | undefined): number {
    if (!query) return 1;
    const type = attributes.group === '' ? attributes.resource : `${attributes.resource}.${attributes.group}`;
    const seats = estimateSeats(attributes, query, () => this.deps.caches.loaded(type)?.size ?? 0);
    return seats === 1 ? 1 : Math.min(seats, this.#limits.get(level)?.widest ?? 1);
  }

  mayWait({ level }: Flow): boolean {
    return this.#limits.get(level)?.queuing !== undefined;
  }

  async #follow(): Promise<readonly [ResourceCache, ResourceCache]> {
    const { caches } = this.deps;
    const both = await Promise.all([caches.of(SCHEMAS), caches.of(LEVELS)]);
    for (const cache of both) cache.subscribe(() => (this.#classifier = undefined));
    return both;
  }
}
