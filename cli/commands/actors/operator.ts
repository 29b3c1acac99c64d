/** An operator's connection to a cluster. It queries the processes over NATS without becoming a member. */
import { type Ask, NoResponderError } from '../../../bus/bus.js';
import { connectNatsBus, type NatsBus } from '../../../bus/nats-bus.js';
import { adminSubject } from '../../../bus/subjects.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { SystemTurn } from '../../../runtime/process/turn.js';
import { StatusError } from '../../../schemas/errors.js';
import type { HostReport, OwnedActorReport, ActorReport } from '../../../schemas/messages/admin.js';
import { busSettings, type ClusterOptions } from '../../../server/cluster/settings.js';
import { commandLine } from '../../../server/process/command-line.js';

export interface OperatorOptions extends Omit<ClusterOptions, 'bus' | 'store'> {
  readonly bus?: string;
}

/** The state of all hosts at one point in time. */
export interface HostsSnapshot {
  readonly reports: readonly HostReport[];
  /** Hosts that hold a lease but did not answer: they may be frozen or disconnected from NATS. */
  readonly silent: readonly string[];
}

const defaultTimeoutMs = 2_000;
const defaultName = 'admin';

export class Operator {
  readonly clock = new SystemClock();
  readonly #random = new SystemRandom();
  #requests = 0;

  private constructor(
    readonly bus: NatsBus,
    readonly cluster: string,
  ) {}

  /** Throws a one-line error if `--bus` is missing, the settings are invalid or NATS is unusable. */
  static async connect(options: OperatorOptions): Promise<Operator> {
    const { bus: url, cluster, name = defaultName } = options;
    if (!url)
      throw new Error(
        `--bus is required, for example --bus nats://HOST:4222. (By default, ${commandLine('up')} runs the cluster in one process without NATS, so this command cannot reach it.)`,
      );
    const ports = { clock: new SystemClock(), random: new SystemRandom(), turn: new SystemTurn() };
    const identity = { role: 'operator', name } as const;
    return new Operator(
      await connectNatsBus({ ...busSettings({ ...options, bus: url }), ...ports, cluster, identity }),
      cluster,
    );
  }

  /** Collects a report from every host. Throws if none answers. */
  async hosts(budgetMs = defaultTimeoutMs): Promise<HostsSnapshot> {
    const [first] = await this.gather<HostReport>(adminSubject, 'report', {}, 1, budgetMs);
    if (!first)
      throw new Error(`no host of cluster ${this.cluster} responds on this NATS server: check --bus and --cluster`);
    const expect = new Set([...first.living, first.host]).size;
    const reports =
      expect === 1 ? [first] : await this.gather<HostReport>(adminSubject, 'report', {}, expect, budgetMs);
    const all = [...new Map([first, ...reports].map((report) => [report.host, report])).values()];
    const live = new Set(all.flatMap((report) => report.living));
    const silent = [...live].filter((host) => !all.some((report) => report.host === host)).sort();
    return { reports: all.sort((a, b) => (a.host < b.host ? -1 : 1)), silent };
  }

  /** Returns the owner's report on an actor, or undefined if no host currently owns its shard. */
  async actor(address: string): Promise<OwnedActorReport | undefined> {
    const { reports } = await this.hosts();
    const answers = await this.gather<ActorReport>(adminSubject, 'actor', { address }, reports.length);
    const owned = answers.filter((answer): answer is OwnedActorReport => answer.kind !== 'elsewhere');
    // Two hosts may briefly both claim the shard. The newer claim is the valid one.
    return owned.sort((a, b) => b.storeGeneration - a.storeGeneration || b.epoch - a.epoch)[0];
  }

  /** Broadcasts a request and returns the answers received within `budgetMs`. Throws if there were only refusals. */
  async gather<T>(
    subject: string,
    method: string,
    message: unknown,
    expect: number,
    budgetMs = defaultTimeoutMs,
  ): Promise<T[]> {
    const replies = await this.bus.gather(subject, this.#newAsk(method, message, budgetMs), expect);
    const answers = replies.flatMap((reply) => (reply.kind === 'answer' ? [reply.answer as T] : []));
    const refused = replies.find((reply) => reply.kind === 'refusal');
    if (answers.length === 0 && refused?.kind === 'refusal' && refused.error instanceof StatusError)
      throw refused.error;
    return answers;
  }

  /** Sends a request to one process. Throws NoResponderError if it is absent, and AskTimeoutError on timeout. */
  async ask<T>(subject: string, method: string, message: unknown, budgetMs = defaultTimeoutMs): Promise<T> {
    return (await this.bus.ask(subject, this.#newAsk(method, message, budgetMs))) as T;
  }

  close(): Promise<void> {
    return this.bus.close();
  }

  #newAsk(method: string, message: unknown, budgetMs: number): Ask {
    const id = `operator.${this.#random.uuid()}.${++this.#requests}`;
    return { id, address: 'hosts', method, message, budgetMs, from: 'system' };
  }
}

/** True if no process is subscribed to the request's subject. */
export const isNoResponder = (error: unknown): boolean => error instanceof NoResponderError;
