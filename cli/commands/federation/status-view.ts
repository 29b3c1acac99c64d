/** The report of `troupe federation status` on a hub, and its text. Pure. */
import { type ClusterProfile, workNamespaceOf } from '../../../schemas/federation/cluster-profile.js';
import {
  memberProblemOf,
  type MemberReport,
  memberReportOf,
  unmanagedProblemOf,
  type WorkReport,
  workReportOf,
} from '../../../schemas/federation/federation-report.js';
import type { Placement } from '../../../schemas/federation/placement.js';
import type { Work } from '../../../schemas/federation/work.js';
import { formatLabels } from '../../../schemas/meta/label-selector.js';
import { keyOfObject } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { commandLine, followUpLine } from '../../../server/process/command-line.js';
import { ageText } from '../../output/age-text.js';
import { columnsOf } from '../../../server/process/table.js';

const LINES_MAX = 20;
const MEMBER_HEADINGS = ['MEMBER', 'STATUS', 'SINCE', 'VERSION', 'APPLIED', 'NODES', 'LABELS'];

export interface FederationReport {
  readonly members: readonly (MemberReport & { readonly works: number; readonly appliedWorks: number })[];
  readonly placements: readonly (NonNullable<Placement['status']> & { readonly name: string })[];
  readonly problems: readonly { readonly subject: string; readonly message: string }[];
}

function problemsOf(profile: ClusterProfile, works: readonly WorkReport[]): string[] {
  const problem = memberProblemOf(profile);
  const unmanaged = unmanagedProblemOf(profile);
  const failures = works.flatMap(({ object, message }) => (message ? [`${object}: ${message}`] : []));
  if (!problem) return unmanaged ? [...failures, `${unmanaged.cause} ${unmanaged.advice}`] : failures;
  const { cause, advice, command } = problem;
  return [`${cause} ${command ? `${advice.slice(0, -1)}: \`${commandLine('federation', command)}\`` : advice}`];
}

export function reportOf(
  profiles: readonly ClusterProfile[],
  works: readonly Work[],
  placements: readonly Placement[],
): FederationReport {
  const byNamespace = Map.groupBy(works, ({ metadata }) => metadata.namespace);
  const members = profiles.map((profile) => ({
    profile,
    own: (byNamespace.get(workNamespaceOf(profile.metadata.name)) ?? []).map(workReportOf),
  }));
  return {
    members: members.map(({ profile, own }) => ({
      ...memberReportOf(profile),
      works: own.length,
      appliedWorks: own.filter(({ state }) => state === 'Applied').length,
    })),
    placements: placements.map((placement) => ({ name: keyOfObject(placement), ...placement.status })),
    problems: members.flatMap(({ profile, own }) =>
      problemsOf(profile, own).map((message) => ({ subject: profile.metadata.name, message })),
    ),
  };
}

function section(title: string, lines: readonly string[]): string[] {
  const more = lines.length > LINES_MAX ? [`and ${lines.length - LINES_MAX} more; -o json lists all`] : [];
  return lines.length === 0 ? [] : ['', title, ...[...lines.slice(0, LINES_MAX), ...more].map((line) => `  ${line}`)];
}

export function statusLines({ members, placements, problems }: FederationReport, nowMs: number): string[] {
  const noMembers = `The federation has no members. \`${followUpLine('federation', ['token'])}\` invites one.`;
  const memberRows = members.map((member) => [
    member.name,
    member.isFenced ? `${member.state},Fenced` : member.state,
    ageText(Math.max(0, nowMs - parseTime(member.since))),
    member.version ?? '<unknown>',
    `${member.appliedWorks}/${member.works}`,
    String(member.capacity?.nodes ?? '<unknown>'),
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
    ...(members.length > 0 ? columnsOf([MEMBER_HEADINGS, ...memberRows]) : [noMembers]),
    ...(placementRows.length > 0 ? ['', ...columnsOf([['PLACEMENT', 'REACHABLE', 'READY'], ...placementRows])] : []),
    ...section('Not rolled out yet:', pending),
    ...section(
      'Problems:',
      problems.map(({ subject, message }) => `${subject}: ${message}`),
    ),
  ];
}
