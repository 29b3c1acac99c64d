/** The bidder's copy of the topology rules in a call for bids. Its counts are updated with each offer that it makes. */
import type { DomainRule, DomainRules, DomainScore, SpreadRule } from '../../../schemas/messages/auction.js';
import { type DomainCounts, type Domains, Keys, type TopologyRules, type Points, type Skew } from './topology-rules.js';

interface Changing {
  /** Counts one pod of the call as placed in these domains. */
  add(domains: Domains): void;
}

class LocalCount implements DomainCounts, Changing {
  readonly #pods: Map<string, number>;

  constructor(
    readonly key: number,
    private readonly rule: DomainRule,
  ) {
    this.#pods = new Map(rule.pods);
  }

  of(domain: string): number {
    return this.#pods.get(domain) ?? 0;
  }

  add(domains: Domains): void {
    const domain = domains[this.key];
    if (domain !== undefined && this.rule.countsItself) this.#pods.set(domain, this.of(domain) + 1);
  }
}

class LocalSkew implements Skew, Changing {
  readonly #pods: Map<string, number>;
  /** Histogram: pod count → number of listed domains with that count. */
  readonly #domainsWith: number[] = [];
  #localMin = Number.POSITIVE_INFINITY;

  constructor(
    readonly key: number,
    private readonly rule: SpreadRule,
  ) {
    this.#pods = new Map(rule.pods);
    for (const [, pods] of rule.pods) {
      this.#domainsWith[pods] = (this.#domainsWith[pods] ?? 0) + 1;
      this.#localMin = Math.min(this.#localMin, pods);
    }
  }

  get maxSkew(): number {
    return this.rule.maxSkew;
  }

  get self(): 0 | 1 {
    return this.rule.countsItself ? 1 : 0;
  }

  of(domain: string): number {
    return this.#pods.get(domain) ?? 0;
  }

  min(): number {
    return this.rule.isLeastZero ? 0 : Math.min(this.#localMin, this.rule.leastElsewhere);
  }

  add(domains: Domains): void {
    const domain = domains[this.key];
    const pods = domain === undefined ? undefined : this.#pods.get(domain);
    if (pods === undefined || !this.rule.countsItself) return;
    this.#pods.set(domain!, pods + 1);
    this.#domainsWith[pods] = this.#domainsWith[pods]! - 1;
    this.#domainsWith[pods + 1] = (this.#domainsWith[pods + 1] ?? 0) + 1;
    if (pods === this.#localMin && this.#domainsWith[pods] === 0) this.#localMin = pods + 1;
  }
}

class LocalPoints implements Points, Changing {
  readonly #points: Map<string, number>;

  constructor(
    readonly key: number,
    private readonly score: DomainScore,
  ) {
    this.#points = new Map(score.points);
  }

  get isSpread(): boolean {
    return this.score.isSpread;
  }

  of(domain: string): number {
    return this.#points.get(domain) ?? this.score.otherwise;
  }

  add(domains: Domains): void {
    const domain = domains[this.key];
    if (domain !== undefined && this.score.step !== 0) this.#points.set(domain, this.of(domain) + this.score.step);
  }
}

export interface LocalRules extends TopologyRules, Changing {}

export function localRules(rules: DomainRules): LocalRules {
  const keys = new Keys();
  const counts = (list: readonly DomainRule[]) => list.map((rule) => new LocalCount(keys.index(rule.key), rule));
  const spread = rules.spread.map((rule) => new LocalSkew(keys.index(rule.key), rule));
  const affinity = counts(rules.affinity);
  const antiAffinity = counts(rules.antiAffinity);
  const existing = counts(rules.existing);
  const points = rules.scores.map((score) => new LocalPoints(keys.index(score.key), score));
  let { isFirst } = rules;
  const changing = [...spread, ...affinity, ...antiAffinity, ...existing, ...points];
  return {
    keys: keys.names,
    spread,
    affinity,
    antiAffinity,
    existing,
    points,
    isFirst: () => isFirst,
    add: (domains) => {
      isFirst = false;
      for (const each of changing) each.add(domains);
    },
  };
}
