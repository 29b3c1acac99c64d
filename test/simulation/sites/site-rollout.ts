/**
 * The last part of the site simulation: workloads that stop old pods first are updated to an image that does not exist
 * and then to one that takes long to pull, while the link is cut and agents and the control plane crash.
 */
import { RuntimeError } from '../../../node-agent/containers/container-runtime.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { connectRegistry, REGISTRY } from '../../harness/stage/simulated-registry.js';
import type { Cluster } from '../cluster.js';
import type { SiteMachine } from './site-machine.js';

export interface RolloutStory {
  readonly cluster: Cluster;
  readonly site: readonly SiteMachine[];
  readonly write: (method: 'POST' | 'PATCH', path: string, body: object) => Promise<void>;
  readonly sleep: (ms: number) => Promise<void>;
  readonly count: (what: string) => void;
}

const [OLD, MISSING, NEW] = ['till:1', `${REGISTRY}/missing:2`, `${REGISTRY}/till:3`];
const STEP_MS = 10_000;
/** Long enough for the site to count as silent. */
const CUT_MS = 200_000;
/** Longer than the longest back-off of a pull. */
const PATIENCE_MS = 1_200_000;
const PODS = 5;
const ON_FIRST = { 'kubernetes.io/hostname': 'site-1' };
const WORKLOADS = [
  { kind: 'DaemonSet', nodeSelector: {}, spec: {} },
  { kind: 'StatefulSet', nodeSelector: ON_FIRST, spec: {} },
  { kind: 'Deployment', nodeSelector: ON_FIRST, spec: { strategy: { type: 'Recreate' } } },
];

const pathOf = (kind: string) => `/apis/apps/v1/namespaces/default/${kind.toLowerCase()}s`;
const isTill = ({ metadata }: Pod) => metadata.name.startsWith('till-');

export async function rollOutImages({ cluster, site, write, sleep, count }: RolloutStory): Promise<void> {
  const { world, auditor } = cluster;
  const random = world.random('rollout');
  /** When each node first had the new image. */
  const pulledMs = new Map<string, number>();
  for (const machine of site)
    connectRegistry(machine.runtime, async () => {
      await sleep(random.between(1_000, 60_000));
      if (machine.cut !== 'none') throw new RuntimeError('pull-failed', 'network is unreachable');
      if (!pulledMs.has(machine.name)) pulledMs.set(machine.name, world.elapsedMs);
    });

  let checked = auditor.history.commits('pods').length;
  const check = () => {
    const commits = auditor.history.commits('pods');
    for (const { object, atMs } of commits.slice(checked)) {
      const pod = object as Pod | undefined;
      if (!pod?.metadata.deletionTimestamp || !isTill(pod)) continue;
      const machine = site.find(({ name }) => name === pod.spec.nodeName);
      if (!machine || machine.isLegacy) continue;
      if (atMs < (pulledMs.get(machine.name) ?? Number.POSITIVE_INFINITY))
        world.broken('a pod in a site is replaced only after its node has the new image', pod.metadata.name);
    }
    checked = commits.length;
  };
  const pass = async (ms: number) => {
    for (const endMs = world.elapsedMs + ms; world.elapsedMs < endMs; check()) {
      if (random.chance(0.03)) cluster.arm('step', 1);
      const machine = random.chance(0.1) ? random.pick(site) : undefined;
      machine?.crashAgent();
      await sleep(STEP_MS);
      machine?.startAgent();
    }
  };
  const converge = async (image: string) => {
    const isDone = (pod: Pod) =>
      pod.spec.containers[0]?.image === image && conditionOf(pod.status?.conditions, 'Ready')?.status === 'True';
    const pods = () => [...auditor.history.current('pods').values()].map(({ object }) => object as Pod);
    for (const endMs = world.elapsedMs + PATIENCE_MS; pods().filter(isDone).length < PODS; check()) {
      if (world.elapsedMs > endMs) return world.broken('a rollout in a site completes', image);
      await sleep(STEP_MS);
    }
  };
  const update = async (image: string) => {
    const spec = { template: { spec: { containers: [{ name: 'app', image }] } } };
    for (const { kind } of WORKLOADS) await write('PATCH', `${pathOf(kind)}/till`, { spec });
  };

  for (const { kind, nodeSelector, spec } of WORKLOADS) {
    const labels = { till: kind };
    const template = { metadata: { labels }, spec: { nodeSelector, containers: [{ name: 'app', image: OLD }] } };
    const whole = { selector: { matchLabels: labels }, template, ...spec };
    await write('POST', pathOf(kind), { apiVersion: 'apps/v1', kind, metadata: { name: 'till' }, spec: whole });
  }
  await converge(OLD);
  await update(MISSING);
  await pass(random.between(0, 60_000));
  await update(NEW);
  if (random.chance(0.7)) {
    count('link cut in a rollout');
    await pass(random.between(0, 20_000));
    for (const machine of site) machine.cut = 'both';
    await pass(CUT_MS);
    for (const machine of site) machine.cut = 'none';
  }
  await converge(NEW);
}
