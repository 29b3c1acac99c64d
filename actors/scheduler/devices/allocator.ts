/** Searches one node's devices for a set that satisfies all of a pod's unallocated claims. Changes nothing. */
import { CLAIM_ITEMS_MAX } from '../../../schemas/kinds/devices/device-claim.js';
import { toleratesDeviceTaint } from '../../../schemas/kinds/devices/device-taints.js';
import { consumedCapacity } from './consumed-capacity.js';
import type { Device } from './device-pool.js';
import type { Alternative, WantedClaim } from './device-requests.js';
import { type DeviceUsage, idOfResult } from './device-usage.js';
import type { NodeDevices } from './inventory.js';
import type { Match, Selectors, WorkBudget } from './selectors.js';
import { type Pick, Trial } from './trial.js';

/**
 * Constraints can make the search exponential, so its work on one node is limited, in units of CEL's cost. This is less
 * than a pod's budget, so that every attempt reaches a verdict for one more node.
 */
const NODE_WORK_MAX = 1_000_000;
/** For all claims of a pod together. It limits the depth of the recursion. */
const PICKS_MAX = 512;
/** The time to examine one device or one quantity. */
const STEP_COST = 5;

export const TOO_COMPLEX = 'timed out trying to allocate devices';
const CANNOT_ALLOCATE = 'cannot allocate all claims';
const TOO_MANY = `${CANNOT_ALLOCATE} (they need more than ${PICKS_MAX} devices)`;

type SearchResult =
  | { readonly picks: readonly Pick[] }
  /** With `isError`, a selector failed, which makes the pod unschedulable on every node. */
  | { readonly reason: string; readonly isError?: true };

interface SearchContext {
  readonly usage: DeviceUsage;
  readonly selectors: Selectors;
  readonly budget: WorkBudget;
}

interface Candidate extends Pick {
  /** A selector's error counts only if the device is tried, as in Kubernetes. */
  readonly match: Match;
}

/** The available devices for one alternative, and how many of them it needs. */
interface Option {
  readonly candidates: readonly Candidate[];
  readonly count: number;
}

class SearchAborted extends Error {
  constructor(readonly result: SearchResult) {
    super();
  }
}

/** Throws BudgetExhausted. */
export function allocate(claims: readonly WantedClaim[], node: NodeDevices, context: SearchContext): SearchResult {
  try {
    return new Search(claims, node, context).run();
  } catch (error) {
    if (error instanceof SearchAborted) return error.result;
    throw error;
  }
}

const isTolerated = ({ device, request: { tolerations = [] } }: Pick): boolean =>
  device.taints.every((taint) => tolerations.some((toleration) => toleratesDeviceTaint(toleration, taint)));

class Search {
  readonly #trial: Trial;
  /** For each request of each claim, the alternatives that could be satisfied on their own. */
  readonly #requests: (readonly Option[])[] = [];
  #work = 0;

  constructor(
    private readonly claims: readonly WantedClaim[],
    private readonly node: NodeDevices,
    private readonly context: SearchContext,
  ) {
    // Devices that a node has prepared for a claim are in use, but not for that claim itself.
    const own = new Set(claims.flatMap(({ uid, only }) => (only ? [uid] : [])));
    this.#trial = new Trial((id) => context.usage.of(id).filter(({ claim }) => !own.has(claim)));
  }

  run(): SearchResult {
    for (const claim of this.claims) {
      for (const alternatives of claim.requests) {
        const results = alternatives.map((request) => this.#optionOf(claim, request));
        const options = results.filter((result) => typeof result !== 'string');
        const causes = results.filter((result) => typeof result === 'string');
        if (options.length === 0) return { reason: `${CANNOT_ALLOCATE} (${claim.label}, ${causes.join('; ')})` };
        this.#requests.push(options);
      }
    }
    if (this.#fill(0)) return { picks: this.#trial.picks };
    const labels = this.claims.map(({ label }) => label).join(', ');
    return { reason: `${CANNOT_ALLOCATE} (${labels}: the free devices do not satisfy all requests and constraints)` };
  }

  /** Returns what is missing if the alternative cannot be satisfied even on its own. */
  #optionOf(claim: WantedClaim, request: Alternative): Option | string {
    const matching = this.node.devices.flatMap((device) => this.#candidate(claim, request, device) ?? []);
    const tolerated = matching.filter(isTolerated);
    const candidates = tolerated.filter((candidate) => this.#isAvailable(candidate));
    const isAll = request.allocationMode === 'All';
    const count = isAll ? Math.max(matching.length, 1) : (request.count ?? 1);
    const [unusable] = this.node.unusable;
    const missing = (cause: string) => {
      const wanted = isAll ? 'all devices' : count === 1 ? '1 device' : `${count} devices`;
      return `request ${request.name} needs ${wanted} of class ${request.class.name}: ${cause}`;
    };
    if (count > CLAIM_ITEMS_MAX) return missing(`a claim can have at most ${CLAIM_ITEMS_MAX} devices`);
    if (candidates.length >= count && !(isAll && unusable)) return { candidates, count };
    if (unusable) return missing(`a pool of the driver ${unusable.driver} ${unusable.problem}`);
    for (const candidate of candidates) this.#checkSelectors(candidate);
    if (matching.length === 0) return missing('no device matches');
    if (matching.length < count) return missing('too few devices match');
    return missing(tolerated.length < count ? 'matching devices are tainted' : 'matching devices are in use');
  }

  #candidate(claim: WantedClaim, request: Alternative, device: Device): Candidate | undefined {
    const { selectors, budget } = this.context;
    const {
      class: { selectors: ofClass = [] },
      selectors: own = [],
      tolerations = [],
    } = request;
    this.#spend(1 + ofClass.length + own.length + tolerations.length * device.taints.length);
    if (claim.only?.some((each) => each.request === request.name && idOfResult(each) === device.id) === false) return;
    let match = selectors.match(device, ofClass, `class ${request.class.name}`, budget);
    if (match === true) match = selectors.match(device, own, claim.label, budget);
    if (match === false) return undefined;
    this.#spend(STEP_COST * Object.keys({ ...device.spec.capacity, ...request.capacity?.requests }).length);
    const capacity = consumedCapacity(device, request.capacity?.requests);
    return capacity && { claim, request, device, capacity, match };
  }

  #spend(units: number): void {
    if ((this.#work += units) > NODE_WORK_MAX) throw new SearchAborted({ reason: TOO_COMPLEX });
    this.context.budget.spend(units);
  }

  #isAvailable(candidate: Candidate): boolean {
    this.#spend(STEP_COST + this.#trial.costOf(candidate));
    return this.#trial.isAvailable(candidate);
  }

  #checkSelectors({ match }: Candidate): void {
    if (typeof match === 'string') throw new SearchAborted({ reason: match, isError: true });
  }

  /** Satisfies the requests from `index` on, or leaves the trial as it was. */
  #fill(index: number): boolean {
    const options = this.#requests[index];
    if (!options) return true;
    if (this.#trial.picks.length >= PICKS_MAX) throw new SearchAborted({ reason: TOO_MANY });
    const { claim } = options[0]!.candidates[0]!;
    const room = CLAIM_ITEMS_MAX - this.#trial.picks.filter((pick) => pick.claim === claim).length;
    return options.some(({ candidates, count }) => count <= room && this.#pick(index, candidates, 0, count));
  }

  /** Picks `count` more of the candidates from `start` on. Their order is fixed, so each set is tried once. */
  #pick(index: number, candidates: readonly Candidate[], start: number, count: number): boolean {
    if (count === 0) return this.#fill(index + 1);
    const trial = this.#trial;
    for (let i = start; i + count <= candidates.length; i++) {
      const candidate = candidates[i]!;
      if (!this.#isAvailable(candidate)) continue;
      this.#checkSelectors(candidate);
      if (!trial.meetsConstraints(candidate)) continue;
      trial.picks.push(candidate);
      const isFirst = trial.picks.at(-2)?.request !== candidate.request;
      const rest =
        isFirst && count > 1 && candidate.claim.spec.constraints ? this.#narrow(candidates, i + 1) : undefined;
      if (this.#pick(index, rest ?? candidates, rest ? 0 : i + 1, count - 1)) return true;
      trial.picks.pop();
    }
    return false;
  }

  /**
   * Returns the candidates from `start` on that go with the picks so far. A group of devices that is too small for a
   * `matchAttribute` is then given up at once, instead of after each of its subsets.
   */
  #narrow(candidates: readonly Candidate[], start: number): Candidate[] {
    return candidates.slice(start).filter((each) => this.#isAvailable(each) && this.#trial.meetsConstraints(each));
  }
}
