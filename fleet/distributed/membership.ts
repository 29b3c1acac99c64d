/** Adds and removes the hosts and nodes of a distributed cluster, one change at a time. */
import { rmSync } from 'node:fs';
import { type Clock, pollUntil } from '../../runtime/process/clock.js';
import { dns1123Label } from '../../schemas/meta/names.js';
import {
  distributedPath,
  type Layout,
  stayingNodes,
  withHostAdded,
  withNodeAdded,
  writeLayout,
} from '../../server/distributed/layout.js';
import { assertFits } from './check-memory.js';
import type { NodeObjects } from './node-objects.js';
import type { NodeSet } from './node-set.js';
import type { PartFaults } from './part-faults.js';
import type { PartSpecs } from './part-specs.js';
import type { Parts } from './parts.js';
import type { ClusterPlan } from './plan-cluster.js';

export type MembershipChange =
  | { readonly action: 'add'; readonly kind: 'host' }
  | { readonly action: 'add'; readonly kind: 'node'; readonly site?: string | undefined }
  | { readonly action: 'remove'; readonly kind: 'host' | 'node'; readonly name: string };

export interface MembershipResult {
  readonly name: string;
  readonly isSiteNew?: boolean;
}

export interface MembershipDependencies {
  readonly plan: ClusterPlan;
  readonly specs: Pick<PartSpecs, 'of'>;
  readonly parts: Pick<Parts, 'run' | 'untilRunning' | 'reports'>;
  readonly nodes: Pick<NodeSet, 'open' | 'purge'>;
  readonly faults: Pick<PartFaults, 'affects'>;
  readonly objects: NodeObjects;
  readonly clock: Clock;
}

const READY_POLL = { deadlineMs: 60_000, intervalMs: 100 };

export class Membership {
  #layout: Layout;
  #last: Promise<unknown> = Promise.resolve();
  #isStopped = false;

  constructor(private readonly deps: MembershipDependencies) {
    this.#layout = deps.plan.layout;
  }

  /** Starts all parts, and resolves once pods can run. Throws a one-line Error. */
  async start(): Promise<void> {
    const { parts, objects, clock } = this.deps;
    await this.#apply(this.#layout);
    await parts.untilRunning(parts.reports.map(({ name }) => name));
    if (!(await pollUntil(clock, READY_POLL, () => objects.hasDefaults().catch(() => false))))
      throw new Error('the controllers have not set up the namespace default within a minute');
    for (const { name, isLeaving } of this.#layout.nodes) if (isLeaving) await this.#finishRemoval(name);
  }

  /** Returns those of the nodes that have not become ready within a minute. */
  async awaitNodes(names = this.#layout.nodes.map(({ name }) => name)): Promise<readonly string[]> {
    let unready: readonly string[] = names;
    await pollUntil(this.deps.clock, READY_POLL, async () => {
      unready = await this.#prepareNodes(names).catch(() => unready);
      return unready.length === 0;
    });
    return unready;
  }

  /** Throws a one-line Error. A part that fails to start is removed again. */
  change(change: MembershipChange): Promise<MembershipResult> {
    const changing = this.#last.then(() => {
      if (change.action === 'add') return change.kind === 'host' ? this.#addHost() : this.#addNode(change.site);
      return change.kind === 'host' ? this.#removeHost(change.name) : this.#removeNode(change.name);
    });
    this.#last = changing.catch(() => {});
    return changing;
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.deps.parts.run([]);
  }

  /** Returns those of the nodes that are not ready. The others are marked, because their Nodes exist by now. */
  async #prepareNodes(names: readonly string[]): Promise<readonly string[]> {
    const { objects, plan } = this.deps;
    const unready = await objects.findUnready(names);
    if (plan.hasRealNodes) await objects.markEngineClient(names);
    return unready;
  }

  async #addHost(): Promise<MembershipResult> {
    const next = this.#checked(withHostAdded(this.#layout));
    const name = next.hosts.at(-1)!;
    await this.#apply(next);
    await this.#orUndo(this.deps.parts.untilRunning([name]), () => this.#removeHost(name));
    return { name };
  }

  async #addNode(site: string | undefined): Promise<MembershipResult> {
    const [problem] = site === undefined ? [] : dns1123Label(site);
    if (problem !== undefined) throw new Error(`${JSON.stringify(site)} is not a valid name of a site: ${problem}`);
    const next = this.#checked(withNodeAdded(this.#layout, site));
    const { name } = next.nodes.at(-1)!;
    const isSiteNew = site !== undefined && (await this.deps.objects.placeInSite(name, site));
    await this.#apply(next);
    await this.#orUndo(this.#untilNodeIsReady(name), () => this.#removeNode(name));
    return { name, isSiteNew };
  }

  async #untilNodeIsReady(name: string): Promise<void> {
    await this.deps.parts.untilRunning([name]);
    if ((await this.awaitNodes([name])).length > 0) throw new Error(`${name} has not become ready within a minute`);
  }

  async #orUndo(starting: Promise<void>, undo: () => Promise<unknown>): Promise<void> {
    await starting.catch(async (error: Error) => {
      await undo();
      throw new Error(`${error.message}; it was removed again`, { cause: error });
    });
  }

  /** The host hands over its shards before it exits. */
  async #removeHost(name: string): Promise<MembershipResult> {
    const { hosts } = this.#layout;
    if (!hosts.includes(name)) throw new Error(`the cluster has no host ${name}; its hosts are ${hosts.join(', ')}`);
    if (hosts.length === 1) throw new Error(`${name} is the last host: add another one first`);
    await this.#apply({ ...this.#layout, hosts: hosts.filter((host) => host !== name) });
    this.#removeFiles(name);
    return { name };
  }

  async #removeNode(name: string): Promise<MembershipResult> {
    const { nodes } = this.#layout;
    if (!nodes.some((node) => node.name === name)) throw new Error(`the cluster has no node ${name}`);
    if (this.deps.faults.affects(name)) throw new Error(`${name} has a fault: end it with \`troupe chaos calm\``);
    const marked = nodes.map((node) => (node.name === name ? { ...node, isLeaving: true as const } : node));
    await this.#apply({ ...this.#layout, nodes: marked });
    await this.#finishRemoval(name);
    return { name };
  }

  async #finishRemoval(name: string): Promise<void> {
    await this.deps.nodes.purge(name);
    await this.deps.objects.delete(name);
    this.#removeFiles(name);
    await this.#apply({ ...this.#layout, nodes: this.#layout.nodes.filter((node) => node.name !== name) });
  }

  #removeFiles(name: string): void {
    rmSync(distributedPath(this.deps.plan.dataDirectory, name), { recursive: true, force: true });
  }

  #checked(layout: Layout): Layout {
    assertFits(layout.hosts.length, stayingNodes(layout).length, this.deps.plan.memory);
    return layout;
  }

  async #apply(layout: Layout): Promise<void> {
    const { plan, nodes, parts, specs } = this.deps;
    for (const node of stayingNodes(layout)) await nodes.open(node);
    if (this.#isStopped) throw new Error('the cluster is stopping');
    writeLayout(plan.dataDirectory, layout);
    this.#layout = layout;
    await parts.run(specs.of(layout));
  }
}
