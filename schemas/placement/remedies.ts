/** Describes what would have to change for nodes to accept a pod. */
import type { Hurdle, Obstacle } from '../messages/placement.js';
import { amountText } from './amounts.js';

/** Returns one row per obstacle: the number of nodes, example names, and every change that they need. */
export function remedyRows(obstacles: readonly Obstacle[]): string[][] {
  return obstacles.map((obstacle) => [String(obstacle.nodes), namesText(obstacle), remedyText(obstacle)]);
}

export function namesText({ nodes, names }: { readonly nodes: number; readonly names: readonly string[] }): string {
  return `${names.join(', ')}${nodes > names.length ? ', …' : ''}`;
}

export function remedyText({ hurdles, lacking = {}, nodes }: Obstacle): string {
  const lacks = hurdles.filter(({ kind }) => kind === 'resource');
  const room = lacks.map(({ what }) => `${lackText(what, lacking[what] ?? 0)} more ${what}`);
  const nearest = room.length > 0 && nodes > 1 ? ' (on the first node; the others may need more)' : '';
  const others = hurdles.filter(({ kind }) => kind !== 'resource').map(describeBlocker);
  return [...others, ...(room.length > 0 ? [`${room.join(', ')}${nearest}`] : [])].join(' + ');
}

/** Whole cores are easier to compare with a request than thousands of millicores. */
function lackText(resource: string, amount: number): string {
  return resource === 'cpu' && amount >= 1_000 ? String(amount / 1_000) : amountText(resource, amount);
}

const NO_DEVICES = 'cannot allocate all claims';

function describeBlocker({ kind, what }: Hurdle): string {
  switch (kind) {
    case 'cordon':
      return 'uncordoned';
    case 'taint':
      return `no taint ${what} (or a toleration)`;
    case 'label':
      return `labels that match ${what}`;
    case 'port':
      return `host port ${what} free`;
    case 'resource':
      return `more ${what}`;
    case 'rule':
      if (what.startsWith(NO_DEVICES)) return `available devices${what.slice(NO_DEVICES.length)}`;
      return rules.find(([pattern]) => pattern.test(what))?.[1] ?? `a fix for: ${what}`;
  }
}

/** Remedies by Kubernetes' failure reason. The first match applies. */
const rules: readonly (readonly [RegExp, string])[] = [
  [/unbound immediate PersistentVolumeClaims/, "a volume for each of the pod's claims (see the claims' events)"],
  [/missing required label/, "the label that the pod's topologySpreadConstraints name as topologyKey"],
  [
    /topology spread/,
    'more matching pods in other topology domains first (topologySpreadConstraints), or a larger maxSkew',
  ],
  [/existing pods anti-affinity/, 'no pod in its topology domain whose anti-affinity matches this pod'],
  [/anti-affinity/, "no pod in its topology domain that matches the pod's anti-affinity"],
  [/pod affinity/, "a pod in its topology domain that matches the pod's affinity"],
];
