/** Queries all hosts about their shards and actors (schemas/messages/admin.ts). */
import { type ActorList, compareActors, type HostsSnapshot } from '../../schemas/chaos/actors-api.js';
import { ServiceUnavailableError, StatusError } from '../../schemas/errors.js';
import type {
  ActorReport,
  ActorSearch,
  HostIdentity,
  HostReport,
  OwnedActorReport,
} from '../../schemas/messages/admin.js';
import { isAgentAddress } from '../../schemas/messages/agent-actor.js';
import { type Clock, sleep } from '../process/clock.js';
import { controllerType } from '../snapshots/slots.js';
import { type AdminRequests, defaultBudgetMs } from './admin-requests.js';

/** A shard that was just lost is usually claimed again within this many pauses. */
const ownerWaitsMax = 8;
const ownerWaitMs = 400;

export class HostQueries {
  /** The number of hosts at the last query. Knowing it saves a second broadcast. */
  #expected = 1;

  /** `noHostMessage` is the error if no host responds on `subject`. */
  constructor(
    private readonly requests: AdminRequests,
    private readonly clock: Clock,
    private readonly subject: string,
    private readonly noHostMessage: string,
  ) {}

  /** Collects a report from every host. Throws ServiceUnavailableError if none answers. */
  async hosts(budgetMs = defaultBudgetMs): Promise<HostsSnapshot> {
    const { answers: reports, silent } = await this.askAll<HostReport>('report', {}, budgetMs);
    return { reports, silent };
  }

  /** Only hosts that serve gateways know this query. */
  async search(search: ActorSearch): Promise<ActorList> {
    const { answers } = await this.askAll<ActorList & HostIdentity>('search', search);
    const all = answers.flatMap(({ actors }) => actors).sort(compareActors);
    const hasMore = all.length > search.limit || answers.some((answer) => answer.hasMore);
    return { actors: all.slice(0, search.limit), hasMore };
  }

  /**
   * Returns the owner's report on an actor. Throws a 404 StatusError if the address names no type, and
   * ServiceUnavailableError if its shard stays without a responding owner.
   */
  async actor(address: string): Promise<OwnedActorReport> {
    for (let waits = 0; ; waits++) {
      const { reports, silent } = await this.hosts();
      const answers = await this.gather<ActorReport>('actor', { address }, reports.length);
      const owned = answers.filter((answer): answer is OwnedActorReport => answer.kind !== 'elsewhere');
      // Two hosts may briefly both claim the shard. The newer claim is the valid one.
      const [newest] = owned.sort((a, b) => b.storeGeneration - a.storeGeneration || b.epoch - a.epoch);
      if (newest) return newest;
      if (!hasKnownType(address, reports))
        throw new StatusError(
          404,
          'NotFound',
          `actor ${address} was not found on any host: use TYPE/NAMESPACE/NAME or TYPE/NAME (pods/default/web-0, deployments.apps/default/web, bidder/pool-1), or a controller's name`,
        );
      if (silent.length > 0 || waits === ownerWaitsMax) {
        const cause = silent.length > 0 ? `no response from ${silent.join(', ')}` : 'it is being claimed again';
        throw new ServiceUnavailableError(
          `actor ${address} is unavailable: no responding host owns its shard (${cause}); try again in a few seconds`,
        );
      }
      await sleep(this.clock, ownerWaitMs);
    }
  }

  /** Broadcasts a request once. `expect` defaults to the number of hosts at the last query. */
  gather<T>(method: string, message: unknown, expect = this.#expected, budgetMs = defaultBudgetMs): Promise<T[]> {
    return this.requests.gather<T>(this.subject, method, message, expect, budgetMs);
  }

  /** Sends a read-only request to all hosts. Their answers name the other hosts, which tells how many to expect. */
  async askAll<T extends HostIdentity>(
    method: string,
    message: unknown,
    budgetMs = defaultBudgetMs,
  ): Promise<{ answers: T[]; silent: string[] }> {
    const expected = this.#expected;
    const first = await this.requests.gather<T>(this.subject, method, message, expected, budgetMs);
    if (first.length === 0) throw new ServiceUnavailableError(this.noHostMessage);
    const count = namesIn(first).size;
    const more = count > expected ? await this.requests.gather<T>(this.subject, method, message, count, budgetMs) : [];
    const byHost = new Map([...first, ...more].map((answer) => [answer.host, answer]));
    const answers = [...byHost.values()].sort((a, b) => (a.host < b.host ? -1 : 1));
    const names = namesIn(answers);
    this.#expected = names.size;
    return { answers, silent: [...names].filter((host) => !byHost.has(host)).sort() };
  }
}

const namesIn = (answers: readonly HostIdentity[]): Set<string> =>
  new Set(answers.flatMap(({ host, living }) => [host, ...living]));

function hasKnownType(address: string, reports: readonly HostReport[]): boolean {
  const slash = address.indexOf('/');
  if (slash === address.length - 1) return false;
  if (isAgentAddress(address)) return hasKnownType(`node-link${address.slice(slash)}`, reports);
  const wanted = slash < 0 ? controllerType(address.replace(/^controller-/, '')) : address.slice(0, slash);
  return reports.some(({ types }) =>
    types.some(({ type, kind }) => type === wanted && (kind === 'controller') === slash < 0),
  );
}
