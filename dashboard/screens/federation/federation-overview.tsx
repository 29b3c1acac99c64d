/** All members and Placements, with those that have problems first. */
import type { ReactElement } from 'react';
import { pendingOf, placementStateOf } from '../../../schemas/federation/federation-report.js';
import type { Placement } from '../../../schemas/federation/placement.js';
import { formatLabels } from '../../../schemas/meta/label-selector.js';
import { keyOfObject } from '../../../schemas/meta/object.js';
import { useNamespaces } from '../../shell/namespaces.js';
import { Age } from '../../ui/age.js';
import { Stat, Stats } from '../../ui/card.js';
import { CommandLine } from '../../ui/code.js';
import { Labels } from '../../ui/facts.js';
import { Page, Stack } from '../../ui/page.js';
import { Empty } from '../../ui/states.js';
import type { Column } from '../../ui/table.js';
import { plural } from '../../ui/text.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import {
  coresText,
  fraction,
  MemberStatus,
  memberStatusText,
  Message,
  NameLink,
  PlacementStatus,
  placementStatusText,
  reachableText,
} from './federation-text.js';
import { PagedCard } from '../paged-card.js';
import { type Member, useMembers, usePlacements } from './use-federation.js';

const MEMBER_COLUMNS: readonly Column<Member>[] = [
  { header: 'Name', cell: ({ name }) => <NameLink path="members" name={name} /> },
  {
    header: 'Status',
    cell: (member) => (
      <>
        <MemberStatus member={member} />
        {member.problem && <Message>{member.problem.cause}</Message>}
      </>
    ),
  },
  { header: 'Labels', wide: true, cell: ({ labels }) => <Labels labels={labels} /> },
  { header: 'Version', wide: true, cell: ({ version }) => version ?? '–' },
  { header: 'Nodes', align: 'right', cell: ({ capacity }) => capacity?.nodes.toLocaleString('en') ?? '–' },
  {
    header: 'Cores',
    align: 'right',
    wide: true,
    cell: ({ capacity }) => (capacity ? coresText(capacity.cpuMillis) : '–'),
  },
  {
    header: 'Memory',
    align: 'right',
    wide: true,
    cell: ({ capacity }) => (capacity ? formatBytes(capacity.memoryBytes) : '–'),
  },
  { header: 'Since', align: 'right', wide: true, cell: ({ since }) => <Age time={since} /> },
];

const PLACEMENT_COLUMNS: readonly Column<Placement>[] = [
  { header: 'Name', width: '35%', cell: (placement) => <NameLink path="placements" name={keyOfObject(placement)} /> },
  {
    header: 'Status',
    cell: (placement) => {
      const [first] = pendingOf(placement);
      return (
        <>
          <PlacementStatus placement={placement} />
          {first && <Message>{`${first.object}: ${first.message}`}</Message>}
        </>
      );
    },
  },
  { header: 'Replicas', wide: true, cell: ({ spec }) => (spec.replicas === 'Divide' ? 'Divided' : 'Duplicated') },
  { header: 'Reachable', align: 'right', wide: true, cell: reachableText },
  {
    header: 'Objects ready',
    align: 'right',
    wide: true,
    cell: ({ status }) => fraction(status?.readyObjects, status?.objects),
  },
];

const isTroubled = (placement: Placement): boolean => !['Ready', 'Progressing'].includes(placementStateOf(placement));

export function FederationOverview(): ReactElement {
  const [members, placements] = [useMembers(), usePlacements(useNamespaces())];
  return (
    <Page title="Federation" description="The clusters that this hub manages, and what runs in them and in its sites">
      <Figures members={members.data?.items ?? []} placements={placements.data?.items ?? []} />
      <PagedCard
        title="Placements"
        list={placements}
        columns={PLACEMENT_COLUMNS}
        rowKey={keyOfObject}
        textOf={(placement) => `${keyOfObject(placement)} ${placementStatusText(placement)}`}
        isTroubled={isTroubled}
        empty={
          <Empty icon="federation" title="No Placements">
            A Placement in a federated namespace selects the members or sites that run its workloads.
          </Empty>
        }
      />
      <PagedCard
        title="Members"
        list={members}
        columns={MEMBER_COLUMNS}
        rowKey={({ name }) => name}
        textOf={(member) =>
          `${member.name} ${memberStatusText(member)} ${member.version ?? ''} ${formatLabels(member.labels)}`
        }
        isTroubled={({ problem }) => problem !== undefined}
        empty={
          <Empty icon="federation" title="No members">
            <Stack gap={3}>
              <p>Create a token, and run the line that it prints for the other cluster.</p>
              <CommandLine command="troupe federation token" />
            </Stack>
          </Empty>
        }
      />
    </Page>
  );
}

function Figures({ members, placements }: { members: readonly Member[]; placements: readonly Placement[] }) {
  const ready = members.filter(({ state }) => state === 'Ready');
  const sum = (field: 'nodes' | 'cpuMillis' | 'memoryBytes') =>
    ready.reduce((total, { capacity }) => total + (capacity?.[field] ?? 0), 0);
  const count = (state: string) => placements.filter((placement) => placementStateOf(placement) === state).length;
  if (members.length === 0 && placements.length === 0) return null;
  return (
    <Stats>
      {members.length > 0 && (
        <>
          <Stat
            label="Members ready"
            value={fraction(ready.length, members.length)}
            tone={members.some(({ problem }) => problem) ? 'error' : undefined}
          />
          <Stat
            label="Nodes of ready members"
            value={sum('nodes').toLocaleString('en')}
            detail={`${coresText(sum('cpuMillis'))} cores and ${formatBytes(sum('memoryBytes'))} allocatable`}
          />
        </>
      )}
      {placements.length > 0 && (
        <Stat
          label="Placements ready"
          value={fraction(count('Ready'), placements.length)}
          tone={placements.some(isTroubled) ? 'error' : undefined}
          detail={count('Halted') > 0 && `${plural(count('Halted'), 'has', 'have')} a halted rollout`}
        />
      )}
    </Stats>
  );
}
