/** Remembers what nodes report about their built-in volumes, and asks each again only when that may have changed. */
import type { Bus } from '../../../bus/bus.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { NodeQuerier } from '../../../runtime/services/node-querier.js';
import { type NodeVolumes, queryVolumeUsage } from '../../../runtime/services/query-volume-usage.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import { MINUTE, SECOND } from './finding.js';

interface Report {
  readonly askedMs: number;
  /** The revision of PersistentVolumes. A volume enters the trash just before its PersistentVolume disappears. */
  readonly revision: number;
  readonly hasVolumes: boolean;
  readonly answer: Promise<NodeVolumes | undefined>;
  /** The last answer that has arrived. It outlasts a failure, so that a restart of the agent ends no problem. */
  readonly last: { answer?: NodeVolumes | undefined };
}

const CHANGED_MS = 5 * SECOND;
const IN_USE_MS = 30 * SECOND;
const UNUSED_MS = 10 * MINUTE;
/** The traffic of sites is budgeted. */
const SITE_MS = 30 * MINUTE;
const TIMEOUT_MS = 3 * SECOND;

export class VolumeReports {
  #reports = new Map<string, Report>();

  constructor(
    private readonly bus: Pick<Bus, 'openStream'>,
    private readonly clock: Clock,
  ) {}

  /** `nodes` are all nodes, and `used` names those that are known to have volumes. Never rejects. */
  async of(
    nodes: readonly CacheEntry[],
    used: ReadonlySet<string>,
    revision: number,
  ): Promise<ReadonlyMap<string, NodeVolumes>> {
    const names = new Set(nodes.map(({ name }) => name));
    this.#reports = new Map([...this.#reports].filter(([name]) => names.has(name)));
    const due = nodes.filter((node) => this.#isDue(node, used.has(node.name), revision)).map(({ name }) => name);
    const asked = queryVolumeUsage(new NodeQuerier(this.bus, this.clock), due, { withLost: true }, TIMEOUT_MS);
    for (const name of due) {
      const last = this.#reports.get(name)?.last ?? {};
      const answer = asked.then(({ answers }) => (last.answer = answers.get(name) ?? last.answer));
      this.#reports.set(name, { askedMs: this.clock.monotonic(), revision, hasVolumes: used.has(name), answer, last });
    }
    const found = new Map<string, NodeVolumes>();
    // Another call can change the map while this one waits.
    const reports = [...this.#reports];
    for (const [name, report] of reports) {
      const answer = await report.answer;
      if (answer) found.set(name, answer);
    }
    return found;
  }

  #isDue({ name, labels }: CacheEntry, isUsed: boolean, revision: number): boolean {
    const report = this.#reports.get(name);
    const hasLost = Boolean(report?.last.answer?.lost.length);
    const ageMs = report ? this.clock.monotonic() - report.askedMs : Number.POSITIVE_INFINITY;
    const isInUse = isUsed || hasLost || report?.hasVolumes === true;
    if (labels?.[SITE_LABEL]) return isInUse && ageMs >= SITE_MS;
    if (hasLost || report?.revision !== revision) return ageMs >= CHANGED_MS;
    return ageMs >= (isInUse ? IN_USE_MS : UNUSED_MS);
  }
}
