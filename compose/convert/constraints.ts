/** Converts Swarm's placement constraints and preferences, and `platform`. */
import type { INodeSelectorRequirement } from '../../schemas/api/core-v1.js';
import type { PodSpec } from '../../schemas/meta/object.js';
import type { KeyPath } from '../project.js';
import { nonEmpty, selectorOf, type ServiceScope } from './scope.js';

export const HOSTNAME_LABEL = 'kubernetes.io/hostname';
const ARCH_LABEL = 'kubernetes.io/arch';
const CONTROL_PLANE_LABEL = 'node-role.kubernetes.io/control-plane';
const NODE_LABELS = 'node.labels.';

const ATTRIBUTES = new Map([
  ['node.hostname', HOSTNAME_LABEL],
  ['node.platform.os', 'kubernetes.io/os'],
  ['node.platform.arch', ARCH_LABEL],
]);
const ARCHITECTURES = new Map([
  ['x86_64', 'amd64'],
  ['aarch64', 'arm64'],
  ['armv7l', 'arm'],
]);

const labelOf = (attribute: string): string | undefined =>
  attribute.startsWith(NODE_LABELS) ? attribute.slice(NODE_LABELS.length) : ATTRIBUTES.get(attribute.toLowerCase());

function convertConstraint(scope: ServiceScope, text: string, path: KeyPath): INodeSelectorRequirement | undefined {
  const [attribute = '', operator, value = '', ...rest] = text.split(/(==|!=)/).map((part) => part.trim());
  const isEqual = operator === '==';
  const lower = value.toLowerCase();
  if (attribute.toLowerCase() === 'node.role' && (lower === 'manager' || lower === 'worker')) {
    const wantsManager = isEqual === (lower === 'manager');
    if (scope.facts.cluster?.nodeCount !== 1)
      return { key: CONTROL_PLANE_LABEL, operator: wantsManager ? 'Exists' : 'DoesNotExist' };
    return wantsManager ? undefined : scope.notices.warn('one-node', path);
  }
  const key = labelOf(attribute);
  if (!key || !operator || rest.length > 0) return scope.notices.refuse('constraint', path, text);
  const wanted = attribute.startsWith(NODE_LABELS) ? value : (key === ARCH_LABEL && ARCHITECTURES.get(lower)) || lower;
  return { key, operator: isEqual ? 'In' : 'NotIn', values: [wanted] };
}

export const constraintsOf = (scope: ServiceScope): INodeSelectorRequirement[] =>
  (scope.service.deploy?.placement?.constraints ?? []).flatMap(
    (text, i) => convertConstraint(scope, text, scope.at('deploy', 'placement', 'constraints', i)) ?? [],
  );

/** Returns `linux/ARCHITECTURE[/VARIANT]`, or undefined if the service names no architecture. */
export function convertPlatform({ service, notices, at }: ServiceScope): string | undefined {
  const parts = service.platform?.toLowerCase().split('/') ?? [];
  if (parts[0] === 'windows') return notices.refuse('windows', at('platform'));
  const [architecture, ...variant] = parts[0] === 'linux' ? parts.slice(1) : parts;
  return architecture ? ['linux', ARCHITECTURES.get(architecture) ?? architecture, ...variant].join('/') : undefined;
}

/** Only a preference, since a node of another architecture may emulate this one. */
export function platformPreference(scope: ServiceScope): INodeSelectorRequirement | undefined {
  const architecture = convertPlatform(scope)?.split('/')[1];
  return architecture === undefined ? undefined : { key: ARCH_LABEL, operator: 'In', values: [architecture] };
}

export function spreadOf(scope: ServiceScope): PodSpec['topologySpreadConstraints'] {
  const keys = scope.service.deploy?.placement?.preferences?.flatMap(({ spread = '' }, i) => {
    const path = scope.at('deploy', 'placement', 'preferences', i);
    return labelOf(spread) ?? scope.notices.refuse('constraint', path, spread) ?? [];
  });
  return nonEmpty(
    [...new Set(keys)].map((topologyKey) => ({
      topologyKey,
      maxSkew: 1,
      whenUnsatisfiable: 'ScheduleAnyway' as const,
      labelSelector: { matchLabels: selectorOf(scope) },
    })),
  );
}
