/**
 * A random cluster scenario for a trial: nodes and running pods, then waves of new pods, with changes that affect
 * scheduling between the waves.
 */
import { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { TIERS } from '../../reference/model/cases/constraint-cases.js';
import { randomAllocatable, randomLabels, randomNode, randomRefusals } from '../../reference/model/cases/node-cases.js';
import {
  randomClaim,
  randomClasses,
  randomCsiNode,
  randomMounts,
  randomVolume,
} from '../../reference/model/cases/volume-cases.js';
import { type Family, member, namespaces, randomFamily } from '../../reference/model/cases/pod-cases.js';
import { type Labels, less, type Namespace, type Node, type Pod, type PodSpec } from '../../reference/model/objects.js';
import { type Blindfold, Trial } from './trial.js';

/** Optional pod behaviors. */
export interface ScenarioOptions {
  /** Pods preempt others. */
  readonly preempts?: boolean;
  /** Pods use volumes. */
  readonly stores?: boolean;
}

const WAVES = 3;
const LEAVING = '2026-06-01T00:00:00Z';

export class Scenario {
  readonly trial: Trial;
  readonly #random: SeededRandom;
  readonly #families: Family[] = [];
  #serial = 0;

  constructor(
    readonly seed: number,
    blindfold: Blindfold = {},
    private readonly options: ScenarioOptions = {},
  ) {
    const { preempts = false } = options;
    const random = new SeededRandom(seed, 'placement');
    this.#random = random;
    const poolNodesMax = random.pick([2, 4, 256]);
    // In half of the scenarios bindings are slow, so that decisions are made while some are still in flight.
    const bindTurns = random.chance(0.5) ? () => random.between(0, 60) : undefined;
    this.trial = new Trial({ blindfold, poolNodesMax, preempts, ...(bindTurns ? { bindTurns } : {}) });
  }

  async tell(): Promise<Trial> {
    const { trial } = this;
    const random = this.#random;
    for (const namespace of namespaces) trial.putNamespace(namespace);
    for (let i = random.between(1, 12); i > 0; i--) this.#addNode();
    for (let i = random.between(2, 5); i > 0; i--) this.#families.push(this.#family());
    if (this.options.stores) this.#addStorage();
    for (let i = random.between(0, 8); i > 0; i--) this.#runAnywhere();
    await trial.open();
    for (let wave = 0; wave < WAVES; wave++) {
      for (let i = random.between(1, 3); i > 0; i--) this.#create();
      await trial.settle();
      trial.judgeWaiting();
      if (wave === WAVES - 1) break;
      for (let i = random.between(1, 4); i > 0; i--) this.#change();
      await trial.settle();
      trial.judgeWaiting();
    }
    return trial;
  }

  #addStorage(): void {
    const { storage } = this.trial;
    const random = this.#random;
    for (const storageClass of randomClasses(random)) storage.put('classes', storageClass);
    for (const name of this.#nodeNames()) if (random.chance(0.5)) storage.put('csiNodes', randomCsiNode(random, name));
    for (let i = random.between(2, 12); i > 0; i--) this.#addVolume();
    for (const { metadata } of namespaces) for (let i = 0; i < 4; i++) this.#addClaim(metadata.name);
  }

  #addVolume(): void {
    const name = `v${++this.#serial}`;
    this.trial.storage.put('volumes', randomVolume(this.#random, name, this.#nodeNames()));
  }

  /** Many claims with immediate binding start out bound to a volume. */
  #addClaim(namespace: string): string {
    const { storage } = this.trial;
    const random = this.#random;
    const claim = randomClaim(random, `c${++this.#serial}`, namespace, storage.all('classes'));
    storage.put('claims', claim);
    const free = storage.all('volumes').filter(({ spec }) => !spec.claimRef);
    if (claim.spec.storageClassName?.startsWith('at-once') && free.length > 0 && random.chance(0.7))
      storage.bind(claim, random.pick(free));
    return claim.metadata.name;
  }

  /** Adds volumes to the pod, with a claim of its own or with claims that other pods may share. */
  #mounting(pod: Pod): Pod {
    const random = this.#random;
    if (!this.options.stores || random.chance(0.3)) return pod;
    const namespace = pod.metadata.namespace!;
    const claims = this.trial.storage.all('claims').filter(({ metadata }) => metadata.namespace === namespace);
    const names = random.chance(0.5) ? [this.#addClaim(namespace)] : claims.map(({ metadata }) => metadata.name);
    if (random.chance(0.03)) names.push('missing');
    return { ...pod, spec: { ...pod.spec, volumes: randomMounts(random, names) } };
  }

  #family(): Family {
    const random = this.#random;
    const family = randomFamily(random, this.#nodeNames());
    // Drop priorities: a reservation made while volumes bind holds only against pods of equal or lower priority.
    if (this.options.stores) return { ...family, spec: less(family.spec, 'priority', 'preemptionPolicy') as PodSpec };
    if (!this.options.preempts) return family;
    const spec = less(family.spec, 'preemptionPolicy');
    return { ...family, spec: { ...spec, priority: random.pick([0, 0, 5, 10]) } };
  }

  #nodeNames(): string[] {
    return this.trial.cluster.nodes.map(({ metadata }) => metadata.name);
  }

  #addNode(): void {
    this.trial.putNode(randomNode(this.#random, `n${++this.#serial}`));
  }

  /** Adds a running pod regardless of the scheduling rules, as a DaemonSet or another scheduler might. */
  #runAnywhere(): void {
    const random = this.#random;
    const pod = member(random.pick(this.#families), `old${++this.#serial}`);
    const nodeName = random.pick(this.#nodeNames());
    const spec = less(pod.spec, 'schedulingGates');
    const metadata =
      random.chance(0.2) && !this.options.preempts ? { ...pod.metadata, deletionTimestamp: LEAVING } : pod.metadata;
    this.trial.putPod({ metadata, spec: { ...spec, nodeName }, status: { phase: 'Running' } });
  }

  #create(): void {
    const random = this.#random;
    if (random.chance(0.3)) this.#families.push(this.#family());
    const family = random.pick(this.#families);
    for (let i = random.between(1, 6); i > 0; i--)
      this.trial.putPod(this.#mounting(member(family, `p${++this.#serial}`)));
  }

  #change(): void {
    const random = this.#random;
    const { nodes, pods } = this.trial.cluster;
    const bound = pods.filter(({ spec }) => spec.nodeName);
    const gated = pods.filter(({ spec }) => spec.schedulingGates && !spec.nodeName);
    if (this.options.stores && random.chance(0.3)) return this.#addVolume();
    const kind = random.between(1, 12);
    if (kind === 1 || nodes.length === 0) this.#addNode();
    else if (kind <= 3 && nodes.length > 1) this.trial.removeNode(random.pick(nodes).metadata.name);
    else if (kind <= 6) this.trial.putNode(this.#changed(random.pick(nodes)));
    else if (kind === 7) this.#relabel(random.pick(this.trial.cluster.namespaces));
    else if (kind === 8 && gated.length > 0) this.#open(random.pick(gated));
    else if (bound.length > 0) this.#end(random.pick(bound));
  }

  #relabel({ metadata }: Namespace): void {
    const labels = this.#random.pick<Labels>([{}, { team: 'a' }, { team: 'b', env: 'prod' }, { env: 'prod' }]);
    this.trial.putNamespace({ metadata: { ...metadata, labels } });
  }

  #changed(node: Node): Node {
    const random = this.#random;
    switch (random.between(1, 3)) {
      case 1:
        return { ...node, metadata: { ...node.metadata, labels: randomLabels(random, node.metadata.name) } };
      case 2:
        return { ...node, spec: randomRefusals(random) };
      default:
        return { ...node, status: { ...node.status, allocatable: randomAllocatable(random) } };
    }
  }

  #open(pod: Pod): void {
    const spec = less(pod.spec, 'schedulingGates');
    this.trial.putPod({ ...pod, spec });
  }

  /** Removes, completes, terminates or relabels the pod. */
  #end(pod: Pod): void {
    const { trial } = this;
    const random = this.#random;
    const { metadata } = pod;
    switch (random.between(1, 5)) {
      case 1:
        return trial.putPod({ ...pod, status: { phase: 'Succeeded' } });
      case 2:
        if (this.options.preempts) return trial.removePod(pod);
        return trial.putPod({ ...pod, metadata: { ...metadata, deletionTimestamp: LEAVING } });
      case 3:
        return trial.putPod({
          ...pod,
          metadata: { ...metadata, labels: { ...metadata.labels, tier: random.pick(TIERS) } },
        });
      default:
        return trial.removePod(pod);
    }
  }
}
