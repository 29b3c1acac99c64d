/** Generates a small cluster and a step from a seed. Every third cluster is nearly full. Pure. */
import type { KubeObject, PodSpec } from '../../../../schemas/meta/object.js';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import {
  aBudget,
  anApp,
  aNode,
  type App,
  aVolume,
  HOST,
  localTo,
  mounting,
  selectorOf,
  ZONE,
} from '../../../harness/fixtures/rehearsal-manifests.js';

export type CaseStep =
  | { readonly action: 'drain' | 'lose'; readonly nodes: readonly string[] }
  | { readonly action: 'apply'; readonly manifest: KubeObject }
  | { readonly action: 'delete'; readonly app: string };

export interface Case {
  readonly nodes: readonly KubeObject[];
  readonly objects: readonly KubeObject[];
  readonly step: CaseStep;
}

/** The default is five minutes of real time. */
const tolerations: PodSpec['tolerations'] = [
  { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 1 },
];

export function generateCase(seed: number): Case {
  const random = new SeededRandom(seed, 'cluster');
  const names = Array.from({ length: random.between(4, 6) }, (_, i) => `c${seed}-n${i}`);
  // Half of the clusters have no obvious weakness, because only a safe verdict can be wrongly safe.
  const isRobust = seed % 2 === 0;
  const [apps, objects] = [new Map<string, App>(), [] as KubeObject[]];
  for (let i = random.between(4, 7); i > 0; i--) {
    const name = `c${seed}-app${i}`;
    const hasVolume = !isRobust && random.chance(0.15);
    const replicas = hasVolume ? 1 : random.between(isRobust ? 2 : 1, 4);
    const kind = hasVolume || random.chance(isRobust ? 0.1 : 0.25) ? 'StatefulSet' : 'Deployment';
    const app = hasVolume
      ? { pod: mounting(name) }
      : random.chance(isRobust ? 0.2 : 0.7)
        ? constrain(name, random)
        : {};
    apps.set(name, { ...app, kind, replicas, cpu: random.between(2, 10), pod: { ...app.pod, tolerations } });
    if (hasVolume) objects.push(...aVolume(name, localTo(random.pick(names))));
    const budgets = [{ maxUnavailable: 1 }, { minAvailable: '50%' }, { minAvailable: isRobust ? 1 : replicas }];
    if (random.chance(0.4)) objects.push(aBudget(name, random.pick(budgets)));
  }
  const percent = seed % 3 === 0 ? random.between(70, 92) : random.between(20, 55);
  const weight = [...apps.values()].reduce((sum, { cpu, replicas }) => sum + cpu! * replicas!, 0);
  for (const [name, app] of apps)
    apps.set(name, { ...app, cpu: Math.min(3_000, Math.round((app.cpu! * percent * 40 * names.length) / weight)) });
  if (random.chance(0.5)) objects.push(anApp(`c${seed}-agent`, { kind: 'DaemonSet' }));
  objects.push(...[...apps].map(([name, app]) => anApp(name, app)));
  const nodes = names.map((name, i) => aNode(name, 'abc'[i % 3]!));
  return { nodes, objects, step: generateStep(seed, names, apps, random) };
}

function constrain(name: string, random: SeededRandom): App {
  const term = { topologyKey: random.pick([HOST, ZONE]), labelSelector: selectorOf(name) };
  return random.pick<App>([
    { pod: { nodeSelector: { [ZONE]: random.pick(['a', 'b']) } } },
    { pod: { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } } },
    { pod: { topologySpreadConstraints: [{ ...term, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' }] } },
    { pod: { priorityClassName: 'high' } },
    { container: { ports: [{ containerPort: 80, hostPort: random.between(8_000, 8_003) }] } },
  ]);
}

function generateStep(seed: number, names: string[], apps: Map<string, App>, random: SeededRandom): CaseStep {
  const action = (['drain', 'drain', 'lose', 'apply', 'delete', 'lose', 'apply'] as const)[seed % 7]!;
  const [[name, app], zone] = [random.pick([...apps]), random.between(0, 2)];
  if (action === 'delete') return { action, app: name };
  if (action !== 'apply')
    return { action, nodes: random.chance(0.35) ? names.filter((_, i) => i % 3 === zone) : [random.pick(names)] };
  const change = random.pick<App>([
    { container: { ...app.container, env: [{ name: 'MODE', value: 'new' }] } },
    { cpu: 2 * app.cpu! },
    { cpu: 5_000 },
    { replicas: app.replicas! + 3 },
    { pod: { ...app.pod, nodeSelector: { [ZONE]: 'c' } } },
  ]);
  return { action, manifest: anApp(name, { ...app, ...change }) };
}
