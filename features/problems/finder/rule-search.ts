/** Applies the rules to the caches. It parses only objects that have changed since the last search. */
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { StatusError } from '../../../schemas/errors.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import { type Finding, sentence, timeOr } from './finding.js';
import { ownerKeyOf, type Report } from './group-findings.js';
import type { ProblemScope } from './problem-scope.js';
import { reportsOf } from './reports-of.js';
import { type Rule, rules } from './rules.js';

export interface RuleResults {
  readonly reports: readonly Report[];
  readonly lostNodes: ReadonlySet<string>;
  /** The keys of the owners that have a terminating pod. */
  readonly terminating: ReadonlySet<string>;
  /** The running pods that have claims. */
  readonly mounting: readonly CacheEntry[];
}

/** Parsing this many objects takes about 10 ms, after which other requests get their turn. */
const PARSED_PER_TURN = 500;
const NONE: readonly Finding[] = [];

export const nodeOf = ({ fields }: CacheEntry): string => fields?.['spec.nodeName'] ?? '';

/** In a site that is online, a lost node does not hide its pods: they are probably down, and may never be replaced. */
function findHidingNodes(lostNodes: ReadonlySet<string>, nodes: readonly CacheEntry[]): Set<string> {
  const online = new Set(nodes.flatMap(({ name, labels }) => (lostNodes.has(name) ? [] : labels?.[SITE_LABEL] || [])));
  const hides = ({ name, labels }: CacheEntry): boolean =>
    lostNodes.has(name) && !online.has(labels?.[SITE_LABEL] ?? '');
  return new Set(nodes.filter(hides).map(({ name }) => name));
}

export class RuleSearch {
  readonly #findings = new WeakMap<CacheEntry, readonly Finding[]>();
  readonly #podsWithClaims = new WeakSet<CacheEntry>();
  #parsed = 0;

  constructor(private readonly clock: Clock) {}

  /** Throws ServiceUnavailableError if the store is unavailable. */
  async run(scope: ProblemScope, nowMs: number): Promise<RuleResults> {
    const reports: Report[] = [];
    const lostNodes = new Set<string>();
    let hidingNodes = new Set<string>();
    const terminating = new Set<string>();
    const mounting: CacheEntry[] = [];
    for (const rule of rules) {
      for (const entry of await scope.list(rule.type)) {
        if (rule.concerns?.(entry) === false || hidingNodes.has(nodeOf(entry))) continue;
        const cached = this.#findings.get(entry);
        const own = cached === NONE ? undefined : await this.#report(scope, rule, entry, nowMs);
        if (this.#podsWithClaims.has(entry)) mounting.push(entry);
        if (!own || this.#findings.get(entry) === NONE) continue;
        const { deletionTimestamp } = entry.ties;
        if (rule.type === 'pods' && deletionTimestamp && parseTime(deletionTimestamp) >= nowMs)
          terminating.add(ownerKeyOf(await scope.ownerOf('Pod', entry)));
        if (own[0]?.finding.reason === 'NodeNotReady') lostNodes.add(entry.name);
        reports.push(...own);
      }
      if (rule.type === 'nodes') hidingNodes = findHidingNodes(lostNodes, await scope.list('nodes'));
    }
    return { reports, lostNodes, terminating, mounting };
  }

  /** An object that a rule cannot handle becomes a problem itself, so that it hides no other. */
  async #report(scope: ProblemScope, rule: Rule, entry: CacheEntry, nowMs: number): Promise<Report[]> {
    try {
      const reports = await reportsOf(
        scope,
        entry,
        this.#findings.get(entry) ?? (await this.#evaluate(rule, entry)),
        nowMs,
      );
      if (reports.some(({ finding }) => !Number.isFinite(finding.sinceMs)))
        throw new RangeError('it has an invalid time');
      return reports;
    } catch (error) {
      if (error instanceof StatusError) throw error;
      const cause = `The object cannot be checked: ${sentence((error as Error).message)}`;
      const finding: Finding = {
        reason: 'CheckFailed',
        sinceMs: timeOr(entry.object),
        cause,
        advice: 'Look for a malformed value in it.',
      };
      return reportsOf(scope, entry, [finding], nowMs);
    }
  }

  async #evaluate(rule: Rule, entry: CacheEntry): Promise<readonly Finding[]> {
    if (++this.#parsed % PARSED_PER_TURN === 0) await sleep(this.clock, 0);
    const { object } = entry;
    const found = rule.find(object);
    const findings = found.length > 0 ? found : NONE;
    this.#findings.set(entry, findings);
    const { spec, status } = object as Pod;
    const mayMount = rule.type === 'pods' && status?.phase === 'Running';
    if (mayMount && spec.volumes?.some((volume) => volume.persistentVolumeClaim ?? volume.ephemeral))
      this.#podsWithClaims.add(entry);
    return findings;
  }
}
