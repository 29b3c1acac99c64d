/** Resolves a fault's selector and sends the fault to the target processes. Expected failures are StatusErrors. */
import { AskTimeoutError, NoResponderError } from '../../bus/bus.js';
import type { ClusterFault, FaultResult, FaultStatus, PauseTarget } from '../../schemas/chaos/faults-api.js';
import { ServiceUnavailableError, StatusError, TimeoutError } from '../../schemas/errors.js';
import type { HostReport, RunningActorReport, TypeReport } from '../../schemas/messages/admin.js';
import type { AgentRelay, BusFault, ChaosResult, ProcessReport } from '../../schemas/messages/chaos.js';
import type { Random } from '../process/random.js';
import type { FaultChannel } from './fault-channel.js';
import type { HostQueries } from './host-queries.js';
import { isGlob, pick, pickOrOnly } from './selector.js';
import { SupervisedFaults } from './supervised-faults.js';

type Chooser = Pick<Random, 'next'>;

const agentConcurrency = 64;

export class ClusterFaults {
  readonly #supervised: SupervisedFaults;

  constructor(
    private readonly queries: Pick<HostQueries, 'hosts'>,
    private readonly channel: FaultChannel,
  ) {
    this.#supervised = new SupervisedFaults(channel);
  }

  /** Returns the hosts and gateways that accept faults. Throws if there are none. */
  async processes(): Promise<readonly ProcessReport[]> {
    const found = await this.channel.broadcast<ProcessReport>('describe', {});
    if (found.length === 0) throw this.#refusal();
    return found;
  }

  /** Like `processes`, with the agents and the supervisor. */
  async status(): Promise<FaultStatus> {
    const [processes, supervisor] = await Promise.all([this.processes(), this.#supervised.describe()]);
    return { processes: [...processes, ...(await this.#agents()).values()], supervisor };
  }

  /**
   * Injects one fault. Throws if nothing matches the selector, or the target is the last host or gateway and no
   * supervisor would restart it.
   */
  async inject(fault: ClusterFault, random: Chooser): Promise<FaultResult> {
    if (fault.kind === 'bus') return this.#busFault(fault.fault);
    if (fault.kind === 'outage') return this.#supervised.beginOutage(fault, random);
    const { what, select } = fault;
    if (fault.kind === 'pause') return this.#signal(fault.what, select, random, 'pause', { forMs: fault.forMs });
    if (what === 'actor') return this.#killSomeActor(select!, random);
    if (what === 'shard') return this.#killShard(await this.processes(), select!, random);
    return (
      (await this.#supervised.kill(fault, random)) ?? this.#signal(what as PauseTarget, select, random, 'kill', {})
    );
  }

  /** Ends the supervisor's faults, and the bus faults in all processes. Throws if no process accepts faults. */
  async clear(): Promise<string[]> {
    // An agent that is cut off would miss the request.
    const ofSupervisor = await this.#supervised.clear().catch((error: Error) => error);
    const messages = await this.#sendToAll('calm', {});
    if (ofSupervisor instanceof Error) throw ofSupervisor;
    if (messages.length + ofSupervisor.length === 0) throw this.#refusal();
    return [...messages, ...ofSupervisor];
  }

  /** Makes a process kill or pause itself. */
  async #signal(
    what: PauseTarget,
    select: string | undefined,
    random: Chooser,
    method: 'kill' | 'pause',
    message: unknown,
  ): Promise<FaultResult> {
    const processes = await this.processes();
    if (what === 'agent') return this.#sendToAgent(select, random, method, message);
    const available = processes.filter(({ role }) => role === what).map(({ name }) => name);
    const name = pickOrOnly(available, select, what, random);
    // The cluster could not be observed without the last one.
    if (available.length < 2)
      throw new StatusError(
        409,
        'Conflict',
        `skipped ${what} ${name}: it is the last ${what} that accepts fault injection`,
      );
    const done = await explained(`${what} ${name}`, this.channel.send<ChaosResult>(what, name, method, message));
    return { target: what, name, messages: [done.what] };
  }

  #refusal(): StatusError {
    return new StatusError(403, 'Forbidden', this.channel.refusal);
  }

  /** Returns the connected agents that accept faults, each keyed by one of its nodes. */
  async #agents(): Promise<Map<string, ProcessReport>> {
    const nodes = await this.#nodes();
    const agents = new Map<string, ProcessReport>();
    const known = new Set<string>();
    for (let i = 0; i < nodes.length; i += agentConcurrency) {
      const some = nodes.slice(i, i + agentConcurrency);
      const reports = await Promise.all(
        some.map((node) => this.#relay<ProcessReport>(node, 'describe', {}).catch(() => undefined)),
      );
      reports.forEach((report, k) => {
        const instance = report && `${report.name} ${report.pid}`;
        if (!report || known.has(instance!)) return;
        known.add(instance!);
        agents.set(some[k]!, report);
      });
    }
    return agents;
  }

  async #busFault(fault: BusFault): Promise<FaultResult> {
    await this.processes();
    return { target: 'bus', name: fault.subject, messages: await this.#sendToAll('fault', fault) };
  }

  async #sendToAll(method: AgentRelay['method'], message: unknown): Promise<string[]> {
    const toAgents = async () =>
      Promise.all(
        [...(await this.#agents()).keys()].map((node) =>
          this.#relay<ChaosResult>(node, method, message).catch(() => undefined),
        ),
      );
    const done = await Promise.all([this.channel.broadcast<ChaosResult>(method, message), toAgents()]);
    return done
      .flat()
      .flatMap((result) => result?.what ?? [])
      .sort();
  }

  async #sendToAgent(
    select: string | undefined,
    random: Chooser,
    method: 'kill' | 'pause',
    message: unknown,
  ): Promise<FaultResult> {
    const agents = await this.#agents();
    const names = [...agents].flatMap(([node, { name }]) => (name === node ? [node] : [name, node]));
    const candidates = isGlob(select ?? '*') ? [...agents.keys()] : [...names, ...(await this.#nodes())];
    const chosen = pickOrOnly(candidates, select, 'agent', random);
    const node = [...agents].find(([, { name }]) => name === chosen)?.[0] ?? chosen;
    const done = await this.#relay<ChaosResult>(node, method, message);
    return { target: 'agent', name: chosen, messages: [done.what] };
  }

  /** A listed actor may have begun to restart since. Another one that matches a pattern serves as well. */
  async #killSomeActor(select: string, random: Chooser, triesLeft = 2): Promise<FaultResult> {
    try {
      return await this.#killActor(select, random);
    } catch (error) {
      const isRestarting = error instanceof StatusError && error.code === 409;
      if (!isRestarting || !isGlob(select) || triesLeft === 0) throw error;
      return this.#killSomeActor(select, random, triesLeft - 1);
    }
  }

  async #killActor(select: string, random: Chooser): Promise<FaultResult> {
    const running = async () => {
      const { reports } = await this.queries.hosts();
      return livingIn(reports.flatMap(({ types }) => types)).flatMap(({ address, isDown }) =>
        isDown ? [] : [address],
      );
    };
    const address = isGlob(select) ? pick(await running(), select, 'running actor', random) : select;
    if (!this.channel.killActor) {
      const messages = await this.#sendToOwner(await this.processes(), 'killActor', { address }, address);
      return { target: 'actor', name: address, messages };
    }
    const messages = messagesOfDone(await this.channel.killActor(address));
    if (messages.length === 0)
      throw new TimeoutError(`no host confirmed killing ${address}: it is starting or moving, or its host is slow`);
    return { target: 'actor', name: address, messages };
  }

  async #killShard(processes: readonly ProcessReport[], select: string, random: Chooser): Promise<FaultResult> {
    const name = pick(shardNames((await this.queries.hosts()).reports), select, 'shard', random);
    const [type = '', slot] = name.split('#');
    const messages = await this.#sendToOwner(processes, 'killShard', { type, slot: Number(slot) }, name);
    return { target: 'shard', name, messages };
  }

  /** Sends the fault to every host. Only the target's owner applies it. */
  async #sendToOwner(all: readonly ProcessReport[], method: string, message: unknown, what: string): Promise<string[]> {
    const hosts = all.filter(({ role }) => role === 'host');
    const messages = messagesOfDone(
      await Promise.all(
        hosts.map(({ name }) => this.channel.send<ChaosResult>('host', name, method, message).catch(() => undefined)),
      ),
    );
    if (messages.length > 0) return messages;
    throw new StatusError(409, 'Conflict', `no host that accepts fault injection owns ${what}`);
  }

  async #nodes(): Promise<string[]> {
    const { reports } = await this.queries.hosts();
    const links = livingIn(reports.flatMap(({ types }) => types.filter(({ type }) => type === 'node-link')));
    return [...new Set(links.map(({ address }) => address.slice(address.indexOf('/') + 1)))].sort();
  }

  #relay<T>(node: string, method: AgentRelay['method'], message: unknown): Promise<T> {
    return explained(`the agent of ${node}`, this.channel.sendToAgent<T>({ node, method, message }));
  }
}

function explained<T>(target: string, request: Promise<T>): Promise<T> {
  return request.catch((error: unknown) => {
    if (error instanceof NoResponderError)
      throw new ServiceUnavailableError(
        `${target} does not accept fault injection: it was started without --allow-chaos, or has exited`,
      );
    throw error instanceof AskTimeoutError ? new TimeoutError(`${target} is not responding`) : error;
  });
}

/** Throws if the target's owner has refused the fault. */
function messagesOfDone(results: readonly (ChaosResult | undefined)[]): string[] {
  const messages = results.flatMap((result) => (result?.isDone ? [result.what] : []));
  const { refusal, what = '' } = results.find((result) => result?.refusal) ?? {};
  if (refusal && messages.length === 0) throw new StatusError(refusal.code, refusal.reason, what);
  return messages;
}

const livingIn = (types: readonly TypeReport[]): RunningActorReport[] =>
  types.flatMap(({ shards }) => shards.flatMap((shard) => shard.living));

function shardNames(reports: readonly HostReport[]): string[] {
  const names = reports.flatMap(({ types }) =>
    types.flatMap(({ type, shards }) => shards.map(({ slot }) => `${type}#${slot}`)),
  );
  return [...new Set(names)];
}
