/**
 * Places services. A claim binds to the node of its first pod, so all services that claims connect must agree on a
 * node beforehand: they share their pins and constraints, and all list one of their claims, the anchor.
 */
import type { INodeSelectorRequirement } from '../../schemas/api/core-v1.js';
import type { PodSpec } from '../../schemas/meta/object.js';
import type { KeyPath } from '../project.js';
import { isPlaced } from './bind-mounts.js';
import { constraintsOf, HOSTNAME_LABEL, platformPreference, spreadOf } from './constraints.js';
import type { DomainSettings } from './domain-settings.js';
import { claimsOf, type Mounts } from './mounts.js';
import type { PlannedPort } from './ports.js';
import { nonEmpty, selectorOf, type ServiceScope } from './scope.js';

export interface PlannedService {
  readonly scope: ServiceScope;
  readonly mounts: Mounts;
  readonly ports: readonly PlannedPort[];
  /** Undefined if it has no domain. */
  readonly domain: DomainSettings | undefined;
}

export interface Placement {
  readonly node: string | undefined;
  readonly constraints: readonly INodeSelectorRequirement[];
  readonly anchor: string | undefined;
}

interface Pin {
  readonly node: string;
  readonly path: KeyPath;
  readonly subject: string;
}

/** Whether two of the service's pods cannot run on one node. */
export const isOnePerNode = ({ scope, ports }: PlannedService): boolean =>
  scope.service.deploy?.placement?.max_replicas_per_node === 1 || ports.some(({ via }) => via === 'hostPort');

function pinsOf({ scope: { name, service, facts, at }, mounts, ports }: PlannedService): Pin[] {
  const host = isPlaced(service) ? undefined : (facts.cluster?.chosenNode ?? facts.cluster?.localNode);
  const pins = [
    { node: facts.images?.get(name)?.node, path: at('build'), subject: 'its image, which was not pushed,' },
    ...[...mounts.values()].map(({ node, path }) => ({ node, path, subject: 'this path' })),
    ...ports.map(({ hostIP, path }) => ({ node: hostIP && host, path, subject: 'this address' })),
  ];
  return pins.filter((pin): pin is Pin => Boolean(pin.node));
}

function checkManyNodes(planned: PlannedService, pins: readonly Pin[]): void {
  const { mode, facts, notices, at } = planned.scope;
  const needsMany = mode.kind === 'DaemonSet' || (mode.replicas > 1 && isOnePerNode(planned));
  if (!needsMany || (facts.cluster?.nodeCount ?? 1) <= 1) return;
  for (const { path, subject } of pins) notices.refuse('many-nodes', path, subject);
  // Constraints may well select a single node, as `node.role == manager` often does.
  const mayBeOne = mode.kind === 'DaemonSet' && planned.scope.service.deploy?.placement?.constraints?.length;
  if (!mayBeOne && claimsOf(planned.mounts).length > 0) notices.refuse('many-nodes', at('volumes'), 'a volume');
}

/** Splits the services into groups that are connected by claims. */
function groupsOf(services: readonly PlannedService[]): PlannedService[][] {
  const uses = services.flatMap((planned) => claimsOf(planned.mounts).map((claim) => ({ claim, planned })));
  const users = Map.groupBy(uses, ({ claim }) => claim);
  const grouped = new Set<PlannedService>();
  return services.flatMap((first) => {
    if (grouped.has(first)) return [];
    const group = new Set([first]);
    for (const member of group) {
      grouped.add(member);
      for (const claim of claimsOf(member.mounts)) {
        for (const { planned } of users.get(claim) ?? []) group.add(planned);
        users.delete(claim);
      }
    }
    return [[...group]];
  });
}

function placeGroup(group: readonly PlannedService[]): Placement {
  const pins = group.flatMap((planned) => {
    const own = pinsOf(planned);
    checkManyNodes(planned, own);
    return own;
  });
  const node = pins[0]?.node;
  const other = pins.find((pin) => pin.node !== node);
  if (other) group[0]!.scope.notices.refuse('node-conflict', other.path, `${node} and ${other.node}`);
  const constraints = new Map(
    group.flatMap(({ scope }) => constraintsOf(scope)).map((one) => [JSON.stringify(one), one]),
  );
  const claims = group.map(({ mounts }) => claimsOf(mounts));
  const hasCommonClaim = claims[0]!.some((claim) => claims.every((own) => own.includes(claim)));
  return {
    node,
    constraints: [...constraints.keys()].sort().map((key) => constraints.get(key)!),
    anchor: node !== undefined || hasCommonClaim ? undefined : claims.flat().sort()[0],
  };
}

export function placeServices(services: readonly PlannedService[]): Map<PlannedService, Placement> {
  return new Map(
    groupsOf(services).flatMap((group) => {
      const placement = placeGroup(group);
      return group.map((planned) => [planned, placement] as const);
    }),
  );
}

export function schedulingOf(scope: ServiceScope, { node, constraints }: Placement): Partial<PodSpec> {
  const perNode = scope.service.deploy?.placement?.max_replicas_per_node ?? 0;
  if (perNode > 1 && perNode < scope.mode.replicas)
    scope.notices.warn('replicas-per-node', scope.at('deploy', 'placement', 'max_replicas_per_node'));
  const term = {
    matchExpressions: nonEmpty(constraints),
    matchFields: node === undefined ? undefined : [{ key: 'metadata.name', operator: 'In' as const, values: [node] }],
  };
  const platform = platformPreference(scope);
  const required = term.matchExpressions || term.matchFields ? { nodeSelectorTerms: [term] } : undefined;
  const preferred = platform && [{ weight: 100, preference: { matchExpressions: [platform] } }];
  const nodeAffinity = (required || preferred) && {
    requiredDuringSchedulingIgnoredDuringExecution: required,
    preferredDuringSchedulingIgnoredDuringExecution: preferred,
  };
  const apart = [{ topologyKey: HOSTNAME_LABEL, labelSelector: { matchLabels: selectorOf(scope) } }];
  const podAntiAffinity = perNode === 1 ? { requiredDuringSchedulingIgnoredDuringExecution: apart } : undefined;
  return {
    affinity: (nodeAffinity || podAntiAffinity) && { nodeAffinity, podAntiAffinity },
    topologySpreadConstraints: spreadOf(scope),
  };
}
