/** Generates random pods in families of identical replicas, as controllers create them. About half are schedulable. */
import type { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import type { Container, ContainerPort, Labels, Namespace, Pod, PodSpec, Quantities } from '../objects.js';
import {
  APPS,
  NAMESPACES,
  nodeTerm,
  podTerms,
  spreadConstraints,
  TIERS,
  toleration,
  VERSIONS,
} from './constraint-cases.js';
import { DISKS, GPU, ODD_KEY, ZONE, ZONES } from './node-cases.js';

const NAMESPACE_LABELS: Readonly<Record<string, Labels>> = {
  'team-a': { team: 'a' },
  'team-b': { team: 'b', env: 'prod' },
};

export const namespaces: readonly Namespace[] = NAMESPACES.map((name) => ({
  metadata: { name, uid: `namespace-${name}`, labels: NAMESPACE_LABELS[name] ?? {} },
}));

function requests(random: SeededRandom): Quantities {
  const some: Record<string, string> = {};
  if (random.chance(0.8)) some['cpu'] = random.pick(['50m', '100m', '100m', '250m', '0.5', '1500m']);
  if (random.chance(0.6)) some['memory'] = random.pick(['64Mi', '64Mi', '256Mi', '500M']);
  if (random.chance(0.08)) some['ephemeral-storage'] = random.pick(['100Mi', '1Gi', '3G']);
  if (random.chance(0.06)) some[GPU] = random.pick(['1', '2', '0']);
  if (random.chance(0.03)) some['hugepages-2Mi'] = '32Mi';
  return some;
}

function hostPort(random: SeededRandom): ContainerPort {
  const port = random.pick([80, 80, 80, 443]);
  return {
    containerPort: port,
    hostPort: port,
    ...(random.chance(0.8) ? { protocol: random.pick(['TCP', 'TCP', 'TCP', 'UDP']) } : {}),
    ...(random.chance(0.8) ? { hostIP: random.pick(['0.0.0.0', '10.0.0.1', '10.0.0.1', '10.0.0.2', '10.0.0.2']) } : {}),
  };
}

const container = (random: SeededRandom, name: string, portChance: number): Container => ({
  name,
  image: 'x',
  resources: { requests: requests(random) },
  ...(random.chance(portChance) ? { ports: [hostPort(random)] } : {}),
});

function initContainers(random: SeededRandom): Container[] {
  return Array.from({ length: random.between(1, 3) }, (_, i) => ({
    ...container(random, `i${i}`, 0.1),
    ...(random.chance(0.5) ? { restartPolicy: 'Always' } : {}),
  }));
}

function needs(random: SeededRandom): PodSpec {
  const containers = [container(random, 'c0', 0.15)];
  if (random.chance(0.2)) containers.push(container(random, 'c1', 0));
  return {
    containers,
    ...(random.chance(0.15) ? { initContainers: initContainers(random) } : {}),
    ...(random.chance(0.06) ? { overhead: { cpu: '250m', memory: '64Mi' } } : {}),
    ...(random.chance(0.06) ? { resources: { requests: { cpu: '750m' } } } : {}),
  };
}

function affinity(random: SeededRandom, own: Labels, nodes: readonly string[]): NonNullable<PodSpec['affinity']> {
  const terms = () => Array.from({ length: random.pick([1, 1, 2]) }, () => nodeTerm(random, nodes));
  const wish = { weight: random.between(1, 100), preference: nodeTerm(random, nodes) };
  return {
    ...(random.chance(0.14)
      ? { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: terms() } } }
      : random.chance(0.05)
        ? { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [wish] } }
        : {}),
    ...(random.chance(0.22) ? { podAffinity: podTerms(random, own) } : {}),
    ...(random.chance(0.25) ? { podAntiAffinity: podTerms(random, own) } : {}),
  };
}

const nodeSelector = (random: SeededRandom): Labels =>
  random.pick<Labels>([
    { disk: random.pick(DISKS) },
    { [ZONE]: random.pick(ZONES) },
    { [ODD_KEY]: random.pick(ZONES) },
  ]);

export interface Family {
  readonly namespace: string;
  readonly labels: Labels;
  readonly spec: PodSpec;
}

export function randomFamily(random: SeededRandom, nodes: readonly string[]): Family {
  const labels: Record<string, string> = { app: random.pick(APPS) };
  if (random.chance(0.6)) labels['tier'] = random.pick(TIERS);
  if (random.chance(0.5)) labels['version'] = random.pick(VERSIONS);
  const spec: PodSpec = {
    schedulerName: 'default-scheduler',
    ...needs(random),
    ...(random.chance(0.1) ? { nodeSelector: nodeSelector(random) } : {}),
    affinity: affinity(random, labels, nodes),
    ...(random.chance(0.3) ? { topologySpreadConstraints: spreadConstraints(random, labels) } : {}),
    ...(random.chance(0.25) ? { tolerations: [toleration(random)] } : {}),
    ...(random.chance(0.1) ? { priority: random.pick([1, 10]), preemptionPolicy: 'Never' } : {}),
    ...(random.chance(0.04) ? { schedulingGates: [{ name: 'example.com/wait' }] } : {}),
  };
  return { namespace: random.pick(['default', 'default', ...NAMESPACES]), labels, spec };
}

export const member = ({ namespace, labels, spec }: Family, name: string): Pod => ({
  metadata: { name, uid: `pod-${name}`, namespace, labels },
  spec,
  status: { phase: 'Pending' },
});
