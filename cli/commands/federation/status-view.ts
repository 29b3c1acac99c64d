/** Summarizes a hub's members, Works and Placements. Pure. */
import {
  type ClusterProfile,
  conditionOf,
  isFenced,
  isHeld,
  NAME_LABEL,
  workNamespaceOf,
} from '../../../schemas/federation/cluster-profile.js';
import type { Placement } from '../../../schemas/federation/placement.js';
import type { Work } from '../../../schemas/federation/work.js';
import { formatLabels } from '../../../schemas/meta/label-selector.js';
import { keyOf, keyOfObject } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { commandLine } from '../../../server/process/command-line.js';
import { ageText } from '../../output/age-text.js';
import { printable } from '../../output/printable.js';
import { columnsOf } from '../../output/table.js';

const LINES_MAX = 20;

interface MemberReport {
  readonly name: string;
  readonly state: 'Ready' | 'Joining' | 'Unreachable' | 'NoAPI' | 'Held';
  readonly isFenced: boolean;
  readonly since: string;
  readonly version: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly works: number;
  readonly appliedWorks: number;
}

export interface FederationReport {
  readonly members: readonly MemberReport[];
  readonly placements: readonly (NonNullable<Placement['status']> & { readonly name: string })[];
  readonly problems: readonly { readonly subject: string; readonly message: string }[];
}

function stateOf(profile: ClusterProfile): MemberReport['state'] {
  const health = conditionOf(profile, 'ControlPlaneHealthy')?.status;
  if (health === 'True') return isHeld(profile) ? 'Held' : 'Ready';
  return health === undefined ? 'Joining' : health === 'False' ? 'NoAPI' : 'Unreachable';
}

function currentCondition(work: Work) {
  const isCurrent = work.status?.observedGeneration === work.metadata.generation;
  return isCurrent ? conditionOf(work, work.spec.tombstone ? 'Deleted' : 'Applied') : undefined;
}

function memberOf(profile: ClusterProfile, works: readonly Work[]): MemberReport {
  const { name, creationTimestamp, labels: all = {} } = profile.metadata;
  const { [NAME_LABEL]: _, 'x-k8s.io/cluster-manager': __, ...labels } = all;
  const state = stateOf(profile);
  return {
    name,
    state,
    isFenced: isFenced(profile),
    since:
      conditionOf(profile, state === 'Held' ? 'Synced' : 'ControlPlaneHealthy')?.lastTransitionTime ??
      creationTimestamp,
    version: profile.status?.version?.kubernetes,
    labels,
    works: works.length,
    appliedWorks: works.filter((work) => currentCondition(work)?.status === 'True').length,
  };
}

function problemsOf(profile: ClusterProfile, works: readonly Work[]): string[] {
  const { name } = profile.metadata;
  const message = conditionOf(profile, 'ControlPlaneHealthy')?.message;
  switch (stateOf(profile)) {
    case 'Unreachable':
      return [`${message} Check that it runs and can reach the hub.`];
    case 'NoAPI':
      return [`The agent cannot use the member's API: ${message}`];
    case 'Held':
      return [
        `The hub has lost changes that the member runs (Works: ${profile.status?.differingWorks?.join(', ')}). Apply them again, or overwrite them with \`${commandLine('federation', ['resume', name])}\`.`,
      ];
    default:
      return works.flatMap((work) => {
        const [condition, manifest] = [currentCondition(work), work.spec.workload.manifests[0]];
        if (!condition?.message || condition.status === 'True' || !manifest) return [];
        return [`${manifest.kind} ${keyOf(manifest.metadata.namespace, manifest.metadata.name)}: ${condition.message}`];
      });
  }
}

export function reportOf(
  profiles: readonly ClusterProfile[],
  works: readonly Work[],
  placements: readonly Placement[],
): FederationReport {
  const byNamespace = Map.groupBy(works, ({ metadata }) => metadata.namespace);
  const worksOf = ({ metadata }: ClusterProfile) => byNamespace.get(workNamespaceOf(metadata.name)) ?? [];
  return {
    members: profiles.map((profile) => memberOf(profile, worksOf(profile))),
    placements: placements.map((placement) => ({ name: keyOfObject(placement), ...placement.status })),
    problems: profiles.flatMap((profile) =>
      problemsOf(profile, worksOf(profile)).map((message) => ({ subject: profile.metadata.name, message })),
    ),
  };
}

function section(title: string, lines: readonly string[]): string[] {
  const more = lines.length > LINES_MAX ? [`and ${lines.length - LINES_MAX} more; -o json lists all`] : [];
  return lines.length === 0 ? [] : ['', title, ...[...lines.slice(0, LINES_MAX), ...more].map((line) => `  ${line}`)];
}

/** Members supply some of the text, so all of it is made printable. */
export function statusLines({ members, placements, problems }: FederationReport, nowMs: number): string[] {
  if (members.length === 0)
    return [`The federation has no members. \`${commandLine('federation', ['token'])}\` invites one.`];
  const memberRows = members.map((member) => [
    member.name,
    member.isFenced ? `${member.state},Fenced` : member.state,
    ageText(Math.max(0, nowMs - parseTime(member.since))),
    member.version ?? '<unknown>',
    `${member.appliedWorks}/${member.works}`,
    formatLabels(member.labels),
  ]);
  const placementRows = placements.map(
    ({ name, reachableClusters = 0, clusters = 0, readyObjects = 0, objects = 0 }) => [
      name,
      `${reachableClusters}/${clusters}`,
      `${readyObjects}/${objects}`,
    ],
  );
  const pending = placements.flatMap(({ name, pending: objects = [] }) =>
    objects.map(({ object, reason, message }) => `${name}: ${object}: ${reason}: ${message}`),
  );
  return [
    ...columnsOf([['MEMBER', 'STATUS', 'SINCE', 'VERSION', 'APPLIED', 'LABELS'], ...memberRows]),
    ...(placementRows.length > 0 ? ['', ...columnsOf([['PLACEMENT', 'REACHABLE', 'READY'], ...placementRows])] : []),
    ...section('Not rolled out yet:', pending),
    ...section(
      'Problems:',
      problems.map(({ subject, message }) => `${subject}: ${message}`),
    ),
  ].map(printable);
}
