/** The faults that the supervisor of a distributed cluster injects into its parts. */
import { type Clock, sleep, type Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { NodeOutage } from '../../schemas/chaos/node-outage.js';
import { BadRequestError, StatusError } from '../../schemas/errors.js';
import { type ChaosResult, chaosLimits } from '../../schemas/messages/chaos.js';
import type { PartFault, PartReport, SupervisorReport, TimedPartFault } from '../../schemas/messages/supervisor.js';
import type { Parts } from './parts.js';

export interface PartFaultsDependencies {
  readonly parts: Pick<Parts, 'reports' | 'hold' | 'release'>;
  /** Kills a node's pods, after its agent. */
  readonly powerOff: (node: string) => Promise<void>;
  /** Each group of nodes then reaches only itself. */
  readonly setCuts: (cuts: readonly (readonly string[])[]) => Promise<void>;
  /** Maps nodes to the sites that their labels name. */
  readonly readSites: () => Promise<ReadonlyMap<string, string>>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onChange: () => void;
}

interface Active {
  readonly fault: TimedPartFault;
  readonly nodes: readonly string[];
  readonly endMs: number;
  /** By the time of day. */
  readonly outage: NodeOutage;
  readonly timer: Timer;
  /** An early end waits for it. */
  applying?: Promise<void>;
}

/** The reply crosses NATS and the gateway, either of which may be the target. */
const REPLY_GRACE_MS = 250;
/** Long enough for a host's lease to expire, so that its shards move. */
const RESTART_AFTER_MS = 3_000;

const keyOf = ({ kind, name }: PartFault): string => `${kind} ${name}`;

export class PartFaults {
  readonly #active = new Map<string, Active>();
  readonly #killed = new Set<string>();

  constructor(private readonly deps: PartFaultsDependencies) {}

  get active(): SupervisorReport['faults'] {
    const nowMs = this.deps.clock.monotonic();
    return [...this.#active.values()].map(({ fault, endMs }) => ({ ...fault, leftMs: Math.max(0, endMs - nowMs) }));
  }

  /** By node. Of two faults, the one that ends later counts. */
  get outages(): ReadonlyMap<string, NodeOutage> {
    const lastEndingLast = [...this.#active.values()].sort((a, b) => a.endMs - b.endMs);
    return new Map(lastEndingLast.flatMap(({ nodes, outage }) => nodes.map((node) => [node, outage] as const)));
  }

  /** Whether a fault keeps the node from the control plane. */
  affects(node: string): boolean {
    return this.outages.has(node);
  }

  async describe(): Promise<SupervisorReport> {
    return { parts: await this.#reports(), faults: this.active };
  }

  async inject(fault: PartFault): Promise<ChaosResult> {
    if (fault.action === 'kill') return this.#kill(fault);
    if (!(fault.forMs > 0 && fault.forMs <= chaosLimits.forMsMax))
      throw new BadRequestError(`forMs must be above 0 and at most ${chaosLimits.forMsMax}`);
    const nodes = fault.kind === 'site' ? await this.#nodesOfSite(fault.name) : [fault.name];
    this.#assertAvailable(fault);
    await this.#begin(fault, nodes);
    const effect = fault.action === 'power-off' ? 'powered off' : 'cut off';
    return { isDone: true, what: `${keyOf(fault)}: ${effect} for ${fault.forMs / 1_000} s` };
  }

  async calm(): Promise<ChaosResult> {
    const keys = [...this.#active.keys()];
    await Promise.all(keys.map((key) => this.#end(key)));
    return { isDone: keys.length > 0, what: `supervisor: ended the faults of ${keys.join(', ') || 'no node'}` };
  }

  /** The parts are about to stop, so none is started again. */
  stop(): void {
    for (const { timer } of this.#active.values()) timer.cancel();
  }

  #kill(fault: PartFault): ChaosResult {
    const { parts, clock, logger } = this.deps;
    const { name } = fault;
    this.#assertUp(fault);
    this.#killed.add(name);
    const killAndRestart = async (): Promise<void> => {
      await sleep(clock, REPLY_GRACE_MS);
      await parts.hold(name, 'restarting');
      await sleep(clock, RESTART_AFTER_MS);
      await parts.release(name);
    };
    void killAndRestart()
      .catch(({ message }: Error) => logger.error({ part: name, error: message }, 'failed to kill and restart a part'))
      .finally(() => this.#killed.delete(name));
    const target = fault.kind === 'node' ? `agent ${name}` : [...new Set([fault.kind, name])].join(' ');
    return { isDone: true, what: `${target}: killed; it restarts in ${RESTART_AFTER_MS / 1_000} s` };
  }

  #assertAvailable(fault: TimedPartFault): void {
    if (this.#active.has(keyOf(fault)))
      throw new StatusError(409, 'Conflict', `${keyOf(fault)} already has a fault: \`troupe chaos calm\` ends it`);
    if (fault.kind === 'node') this.#assertUp(fault);
  }

  #assertUp({ kind, name }: PartFault): void {
    const part = this.deps.parts.reports.find((report) => report.kind === kind && report.name === name);
    if (!part) throw new StatusError(404, 'NotFound', `the cluster has no ${kind} ${name}`);
    const state = this.#killed.has(name) ? 'restarting' : part.state;
    if (state !== 'running') throw new StatusError(409, 'Conflict', `${name} is not running: it is ${state}`);
  }

  async #begin(fault: TimedPartFault, nodes: readonly string[]): Promise<void> {
    const { clock, logger, onChange } = this.deps;
    const key = keyOf(fault);
    const expire = (): Promise<void> =>
      this.#end(key).catch(({ message }: Error) => logger.error({ key, error: message }, 'failed to end a fault'));
    const timer = clock.after(fault.forMs, () => void expire());
    const outage = { action: fault.action, startsAtMs: clock.now(), endsAtMs: clock.now() + fault.forMs };
    const active: Active = { fault, nodes, outage, endMs: clock.monotonic() + fault.forMs, timer };
    this.#active.set(key, active);
    onChange();
    active.applying = fault.action === 'power-off' ? this.#powerOff(fault.name) : this.#applyCuts();
    await active.applying.catch(async (error: Error) => {
      await expire();
      throw new StatusError(500, 'InternalError', `failed to inject the fault into ${key}: ${error.message}`);
    });
  }

  async #end(key: string): Promise<void> {
    const active = this.#active.get(key);
    if (!active) return;
    active.timer.cancel();
    await active.applying?.catch(() => {});
    if (this.#active.get(key) !== active) return;
    this.#active.delete(key);
    this.deps.onChange();
    await Promise.all([
      this.#applyCuts(),
      active.fault.action === 'power-off' && this.deps.parts.release(active.fault.name),
    ]);
  }

  /** The cut comes first, so that the control plane hears nothing of the node's end. */
  async #powerOff(node: string): Promise<void> {
    await this.#applyCuts();
    await this.deps.parts.hold(node, 'powered-off');
    await this.deps.powerOff(node);
  }

  #applyCuts(): Promise<void> {
    return this.deps.setCuts([...this.#active.values()].map(({ nodes }) => nodes));
  }

  async #nodesOfSite(site: string): Promise<string[]> {
    const nodes = (await this.#reports()).filter((part) => part.site === site).map(({ name }) => name);
    if (nodes.length === 0) throw new StatusError(404, 'NotFound', `no node is in the site ${site}`);
    return nodes;
  }

  /** A label may have moved a node into a site. Without the API, the sites are those of the nodes' creation. */
  async #reports(): Promise<PartReport[]> {
    const sites = await this.deps.readSites().catch(() => undefined);
    const { reports } = this.deps.parts;
    return reports.map((part) => (sites && part.kind === 'node' ? { ...part, site: sites.get(part.name) } : part));
  }
}
