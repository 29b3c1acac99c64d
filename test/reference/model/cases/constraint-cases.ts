/**
 * Generates random node affinity, pod affinity and topology spread constraints that pass Kubernetes' API validation.
 */
import type { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import type {
  Labels,
  LabelSelector,
  NodeSelectorTerm,
  PodAffinityTerm,
  PodTerms,
  Requirement,
  SpreadConstraint,
  Toleration,
} from '../objects.js';
import { DISKS, HOSTNAME, ODD_KEY, RACK, TAINTS, ZONE, ZONES } from './node-cases.js';

export const APPS = ['web', 'db', 'cache'] as const;
export const TIERS = ['front', 'back'] as const;
export const VERSIONS = ['1', '2'] as const;
export const NAMESPACES = ['default', 'team-a', 'team-b'] as const;

const VALUES: Readonly<Record<string, readonly string[]>> = {
  app: APPS,
  tier: TIERS,
  version: VERSIONS,
  disk: DISKS,
  [ZONE]: ZONES,
  [ODD_KEY]: ZONES,
};

function requirement(random: SeededRandom, keys: readonly string[]): Requirement {
  const key = random.pick(keys);
  const operator = random.pick(['In', 'In', 'NotIn', 'Exists', 'DoesNotExist']);
  if (operator === 'Exists' || operator === 'DoesNotExist') return { key, operator };
  const values = VALUES[key]!;
  return {
    key,
    operator,
    values: random.chance(0.5) ? [random.pick(values)] : [random.pick(values), random.pick(values)],
  };
}

function nodeRequirement(random: SeededRandom): Requirement {
  if (random.chance(0.75)) return requirement(random, ['disk', ZONE, ZONE, ODD_KEY]);
  return { key: 'generation', operator: random.pick(['Gt', 'Lt']), values: [random.pick(['3', '4', '16', '0'])] };
}

export function nodeTerm(random: SeededRandom, nodes: readonly string[]): NodeSelectorTerm {
  if (random.chance(0.04)) return {};
  if (random.chance(0.12)) {
    const matchFields = [
      { key: 'metadata.name', operator: random.pick(['In', 'NotIn']), values: [random.pick(nodes)] },
    ];
    return random.chance(0.5) ? { matchFields } : { matchFields, matchExpressions: [nodeRequirement(random)] };
  }
  const count = random.pick([1, 1, 2]);
  return { matchExpressions: Array.from({ length: count }, () => nodeRequirement(random)) };
}

export function toleration(random: SeededRandom): Toleration {
  const { key, value, effect } = random.pick(TAINTS);
  if (random.chance(0.1)) return { operator: 'Exists' };
  if (random.chance(0.1)) return { key: 'node.kubernetes.io/unschedulable', operator: 'Exists', effect: 'NoSchedule' };
  if (random.chance(0.3)) return { key, operator: 'Exists', ...(random.chance(0.5) ? { effect } : {}) };
  return {
    key,
    ...(random.chance(0.5) ? { operator: 'Equal' } : {}),
    ...(value ? { value } : {}),
    ...(random.chance(0.6) ? { effect } : {}),
  };
}

/** Usually selects the pod's own app or another app. */
export function podSelector(random: SeededRandom, own: Labels): LabelSelector | undefined {
  if (random.chance(0.03)) return undefined;
  if (random.chance(0.04)) return {};
  const app = own['app'] !== undefined && random.chance(0.6) ? own['app'] : random.pick(APPS);
  if (random.chance(0.6)) return { matchLabels: { app } };
  const matchExpressions = [requirement(random, ['app', 'tier', 'version'])];
  return random.chance(0.5) ? { matchExpressions } : { matchLabels: { app }, matchExpressions };
}

const isIn = ({ matchLabels = {}, matchExpressions = [] }: LabelSelector, label: string): boolean =>
  label in matchLabels || matchExpressions.some(({ key }) => key === label);

/** Picks keys that the selector does not use, because the API rejects the others. */
function labelKeys(random: SeededRandom, selector: LabelSelector | undefined): string[] {
  return selector ? ['tier', 'version'].filter((key) => !isIn(selector, key) && random.chance(0.6)) : [];
}

const podTopology = (random: SeededRandom): string =>
  random.pick([ZONE, ZONE, ZONE, ZONE, HOSTNAME, HOSTNAME, HOSTNAME, RACK, RACK, random.chance(0.3) ? ODD_KEY : ZONE]);

export function podTerm(random: SeededRandom, own: Labels): PodAffinityTerm {
  const labelSelector = podSelector(random, own);
  const [key] = random.chance(0.5) ? labelKeys(random, labelSelector) : [];
  const field = random.pick(['matchLabelKeys', 'mismatchLabelKeys']);
  return {
    topologyKey: podTopology(random),
    ...(labelSelector ? { labelSelector } : {}),
    ...(random.chance(0.15) ? { namespaces: [random.pick(NAMESPACES)] } : {}),
    ...(random.chance(0.2) ? { namespaceSelector: namespaceSelector(random) } : {}),
    ...(key ? { [field]: [key] } : {}),
  };
}

const namespaceSelector = (random: SeededRandom): LabelSelector =>
  random.pick<LabelSelector>([
    {},
    { matchLabels: { team: 'a' } },
    { matchExpressions: [{ key: 'env', operator: 'In', values: ['prod'] }] },
    { matchExpressions: [{ key: 'team', operator: 'DoesNotExist' }] },
  ]);

export function podTerms(random: SeededRandom, own: Labels): PodTerms {
  const count = random.pick([1, 1, 1, 2]);
  if (random.chance(0.2)) {
    return {
      preferredDuringSchedulingIgnoredDuringExecution: [
        { weight: random.between(1, 100), podAffinityTerm: podTerm(random, own) },
      ],
    };
  }
  return {
    requiredDuringSchedulingIgnoredDuringExecution: Array.from({ length: count }, () => podTerm(random, own)),
  };
}

export function spreadConstraints(random: SeededRandom, own: Labels): SpreadConstraint[] {
  const keys = [random.pick([ZONE, ZONE, HOSTNAME]), ...(random.chance(0.25) ? [random.pick([RACK, ODD_KEY])] : [])];
  return keys.map((topologyKey) => {
    const labelSelector = podSelector(random, own);
    const matchLabelKeys = random.chance(0.4) ? labelKeys(random, labelSelector) : [];
    const isHard = random.chance(0.85);
    return {
      maxSkew: random.pick([1, 1, 1, 2, 3]),
      topologyKey,
      whenUnsatisfiable: isHard ? 'DoNotSchedule' : 'ScheduleAnyway',
      ...(labelSelector ? { labelSelector } : {}),
      ...(isHard && random.chance(0.25) ? { minDomains: random.between(1, 4) } : {}),
      ...(random.chance(0.4) ? { nodeAffinityPolicy: random.pick(['Honor', 'Ignore', 'Ignore'] as const) } : {}),
      ...(random.chance(0.4) ? { nodeTaintsPolicy: random.pick(['Honor', 'Honor', 'Ignore'] as const) } : {}),
      ...(matchLabelKeys.length > 0 ? { matchLabelKeys } : {}),
    };
  });
}
