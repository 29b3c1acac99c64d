/**
 * The operator's side of fault injection: resolves an action's selector and sends the fault to the target processes.
 */
import { AskTimeoutError } from '../../../bus/bus.js';
import { chaosAgentsSubject, chaosProcessSubject, chaosSubject } from '../../../bus/subjects.js';
import type { HostReport } from '../../../schemas/messages/admin.js';
import type { AgentRelay, BusFault, ChaosResult, ProcessReport } from '../../../schemas/messages/chaos.js';
import { isNoResponder, type Operator } from '../actors/operator.js';
import type { Action, KillTarget, PauseTarget } from './actions.js';
import { ChaosError } from './chaos-error.js';
import { isGlob, pick } from './selector.js';

/** The target and result of an action. */
export interface Outcome {
  readonly what: KillTarget | PauseTarget | 'bus';
  /** For example `h1`, `pods#3` or `bidder/pool-1`. For a bus fault, the subject. */
  readonly name: string;
  readonly lines: readonly string[];
}

/** How long to collect replies to a broadcast, since the number of processes is unknown. */
const listenMs = 1_000;
const timeoutMs = 3_000;
const processesMax = 10_000;
const agentConcurrency = 64;
/** The last process of these roles is never killed or paused, because the cluster could not be observed without it. */
const essentialRoles: readonly string[] = ['host', 'gateway'];

export class ClusterFaults {
  constructor(
    private readonly operator: Operator,
    private readonly random: { next(): number },
  ) {}

  /** Returns the hosts and gateways that accept faults. Throws ChaosError if there are none. */
  async processes(): Promise<readonly ProcessReport[]> {
    const found = await this.operator.gather<ProcessReport>(chaosSubject, 'describe', {}, processesMax, listenMs);
    if (found.length > 0) return found;
    throw new ChaosError(
      `no process of cluster ${this.operator.cluster} accepts fault injection: create the cluster and start its processes with --allow-chaos`,
    );
  }

  /** Returns the connected agents that accept faults, each keyed by one of its nodes. */
  async agents(): Promise<Map<string, ProcessReport>> {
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

  /**
   * Injects one fault. Throws ChaosError if nothing matches the selector, or the target is the last host or gateway.
   */
  async act(action: Action): Promise<Outcome> {
    if (action.kind === 'bus') return this.#busFault(action.fault);
    const { what, select } = action;
    if (what === 'actor') return this.#killActor(select);
    if (what === 'shard') return this.#killShard(select);
    const [method, message] =
      action.kind === 'kill' ? ['kill' as const, {}] : ['pause' as const, { forMs: action.forMs }];
    if (what === 'agent') return this.#sendToAgent(select, method, message);
    return this.#sendToProcess(what, select, method, message);
  }

  /** Clears the bus faults in all processes. */
  async clear(): Promise<string[]> {
    const [done, agents] = await Promise.all([
      this.operator.gather<ChaosResult>(chaosSubject, 'calm', {}, processesMax, listenMs),
      this.#sendToAllAgents('calm', {}),
    ]);
    return [...done, ...agents].map(({ what }) => what).sort();
  }

  async #busFault(fault: BusFault): Promise<Outcome> {
    await this.processes();
    const [done, agents] = await Promise.all([
      this.operator.gather<ChaosResult>(chaosSubject, 'fault', fault, processesMax, listenMs),
      this.#sendToAllAgents('fault', fault),
    ]);
    return { what: 'bus', name: fault.subject, lines: [...done, ...agents].map(({ what }) => what).sort() };
  }

  async #sendToAllAgents(method: AgentRelay['method'], message: unknown): Promise<ChaosResult[]> {
    const agents = [...(await this.agents()).keys()];
    const done = await Promise.all(
      agents.map((node) => this.#relay<ChaosResult>(node, method, message).catch(() => undefined)),
    );
    return done.filter((result) => result !== undefined);
  }

  async #sendToProcess(role: 'host' | 'gateway', select: string, method: string, message: unknown): Promise<Outcome> {
    const available = (await this.processes()).filter((target) => target.role === role).map(({ name }) => name);
    const name = pick(available, select, role, this.random);
    if (essentialRoles.includes(role) && available.length < 2)
      throw new ChaosError(`skipped ${role} ${name}: it is the last ${role} that accepts fault injection`);
    const done = await this.#request<ChaosResult>(chaosProcessSubject(`${role}_${name}`), method, message);
    return { what: role, name, lines: [done.what] };
  }

  async #sendToAgent(select: string, method: 'kill' | 'pause', message: unknown): Promise<Outcome> {
    const agents = await this.agents();
    const names = [...agents].flatMap(([node, { name }]) => (name === node ? [node] : [name, node]));
    const chosen = pick(
      isGlob(select) ? [...agents.keys()] : [...names, ...(await this.#nodes())],
      select,
      'agent',
      this.random,
    );
    const node = [...agents].find(([, { name }]) => name === chosen)?.[0] ?? chosen;
    const done = await this.#relay<ChaosResult>(node, method, message);
    return { what: 'agent', name: chosen, lines: [done.what] };
  }

  async #killActor(select: string): Promise<Outcome> {
    const { reports } = await this.operator.hosts();
    const live = reports.flatMap(({ types }) => types.flatMap(({ shards }) => shards.flatMap((shard) => shard.living)));
    const address = isGlob(select)
      ? pick(
          live.map((actor) => actor.address),
          select,
          'running actor',
          this.random,
        )
      : select;
    return { what: 'actor', name: address, lines: await this.#sendToOwner('killActor', { address }, address) };
  }

  async #killShard(select: string): Promise<Outcome> {
    const { reports } = await this.operator.hosts();
    const name = pick(shardNames(reports), select, 'shard', this.random);
    const [type = '', slot] = name.split('#');
    const lines = await this.#sendToOwner('killShard', { type, slot: Number(slot) }, name);
    return { what: 'shard', name, lines };
  }

  /** Sends the fault to every host. Only the target's owner applies it. */
  async #sendToOwner(method: string, message: unknown, what: string): Promise<string[]> {
    const hosts = (await this.processes()).filter(({ role }) => role === 'host');
    const done = await Promise.all(
      hosts.map(({ name }) =>
        this.#request<ChaosResult>(chaosProcessSubject(`host_${name}`), method, message).catch(() => undefined),
      ),
    );
    const lines = done.flatMap((outcome) => (outcome?.isDone ? [outcome.what] : []));
    if (lines.length === 0) throw new ChaosError(`no host that accepts fault injection owns ${what}`);
    return lines;
  }

  async #nodes(): Promise<string[]> {
    const { reports } = await this.operator.hosts();
    const links = reports.flatMap(({ types }) => types.filter(({ type }) => type === 'node-link'));
    const live = links.flatMap(({ shards }) => shards.flatMap((shard) => shard.living));
    return [...new Set(live.map(({ address }) => address.slice('node-link/'.length)))].sort();
  }

  #relay<T>(node: string, method: AgentRelay['method'], message: unknown): Promise<T> {
    const relay: AgentRelay = { node, method, message };
    return this.#request<T>(chaosAgentsSubject, 'relay', relay);
  }

  async #request<T>(subject: string, method: string, message: unknown): Promise<T> {
    try {
      return await this.operator.ask<T>(subject, method, message, timeoutMs);
    } catch (error) {
      if (isNoResponder(error))
        throw new ChaosError(
          `${nameOf(subject, message)} does not accept fault injection: it was started without --allow-chaos, or has exited`,
        );
      if (error instanceof AskTimeoutError) throw new ChaosError(`${nameOf(subject, message)} is not responding`);
      throw error;
    }
  }
}

function nameOf(subject: string, message: unknown): string {
  if (subject === chaosAgentsSubject) return `the agent of ${(message as AgentRelay).node}`;
  return subject.slice(`${chaosSubject}.`.length).replace('_', ' ');
}

function shardNames(reports: readonly HostReport[]): string[] {
  const names = reports.flatMap(({ types }) =>
    types.flatMap(({ type, shards }) => shards.map(({ slot }) => `${type}#${slot}`)),
  );
  return [...new Set(names)];
}
