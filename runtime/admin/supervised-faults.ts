/** Sends faults to the supervisor of a distributed cluster on one machine. Expected failures are StatusErrors. */
import { AskTimeoutError, NoResponderError } from '../../bus/bus.js';
import {
  type FaultResult,
  isServer,
  type KillFault,
  NO_SUPERVISOR_REFUSAL,
  type OutageFault,
} from '../../schemas/chaos/faults-api.js';
import { StatusError, TimeoutError } from '../../schemas/errors.js';
import type { ChaosResult } from '../../schemas/messages/chaos.js';
import type { PartFault, PartKind, SupervisorReport, TimedPartFault } from '../../schemas/messages/supervisor.js';
import type { Random } from '../process/random.js';
import type { FaultChannel } from './fault-channel.js';
import { isGlob, matches, pickOrOnly } from './selector.js';

type Chooser = Pick<Random, 'next'>;

export class SupervisedFaults {
  constructor(private readonly channel: Pick<FaultChannel, 'sendToSupervisor'>) {}

  /** Returns undefined if the cluster has no supervisor. */
  describe(): Promise<SupervisorReport | undefined> {
    return this.#send<SupervisorReport>('describe', {});
  }

  /** Returns what the supervisor did, or nothing if there is none. */
  async clear(): Promise<string[]> {
    const result = await this.#send<ChaosResult>('calm', {});
    return result ? [result.what] : [];
  }

  /** Returns undefined if the target is a process that no supervisor has started, and so must kill itself. */
  async kill({ what, select }: KillFault, random: Chooser): Promise<FaultResult | undefined> {
    if (what === 'actor' || what === 'shard') return undefined;
    const kind = what === 'agent' ? 'node' : what;
    const report = isServer(what) ? await this.#require() : await this.describe();
    if (!report) return undefined;
    if (!isServer(what) && !namesOf(report, kind).some((name) => matches(select ?? '*', name))) return undefined;
    return this.#inject(what, { action: 'kill', kind, name: choose(report, kind, select, what, random) });
  }

  async beginOutage({ action, what, select, forMs }: OutageFault, random: Chooser): Promise<FaultResult> {
    const name = choose(await this.#require(), what, select, what, random);
    return this.#inject(what, { action, kind: what, name, forMs } as TimedPartFault);
  }

  async #require(): Promise<SupervisorReport> {
    const report = await this.describe();
    if (report) return report;
    throw new StatusError(409, 'Conflict', NO_SUPERVISOR_REFUSAL);
  }

  async #inject(target: string, fault: PartFault): Promise<FaultResult> {
    const result = await this.#send<ChaosResult>('inject', fault);
    if (!result?.isDone) throw new StatusError(409, 'Conflict', result?.what ?? NO_SUPERVISOR_REFUSAL);
    return { target, name: fault.name, messages: [result.what] };
  }

  async #send<T>(method: 'describe' | 'inject' | 'calm', message: unknown): Promise<T | undefined> {
    try {
      return await this.channel.sendToSupervisor?.<T>(method, message);
    } catch (error) {
      if (error instanceof NoResponderError) return undefined;
      if (!(error instanceof AskTimeoutError)) throw error;
      throw new TimeoutError("the cluster's supervisor did not respond in time: NATS may be restarting, so try again");
    }
  }
}

function namesOf({ parts }: SupervisorReport, kind: PartKind | 'site'): string[] {
  if (kind === 'site') return [...new Set(parts.flatMap(({ site }) => site ?? []))];
  return parts.filter((part) => part.kind === kind).map(({ name }) => name);
}

/** A pattern prefers the matches that are up and have no fault, because the supervisor refuses the others. */
function choose(
  report: SupervisorReport,
  kind: PartKind | 'site',
  select: string | undefined,
  what: string,
  random: Chooser,
): string {
  const names = namesOf(report, kind);
  if (select === undefined || !isGlob(select)) return pickOrOnly(names, select, what, random);
  const busy = [...report.parts.filter(({ state }) => state !== 'running'), ...report.faults];
  const free = names.filter(
    (name) => matches(select, name) && !busy.some((it) => it.kind === kind && it.name === name),
  );
  return pickOrOnly(free.length > 0 ? free : names, select, what, random);
}
