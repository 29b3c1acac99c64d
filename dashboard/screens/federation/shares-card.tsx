/** The members of a Placement, each with the replicas that it has won. */
import { type ReactElement, useMemo } from 'react';
import type { Allocation, Share } from '../../../schemas/federation/allocation.js';
import { PERMITTED_CLUSTERS_ANNOTATION } from '../../../schemas/federation/federated-namespace.js';
import type { Placement } from '../../../schemas/federation/placement.js';
import { compileLabelSelector, matchesSelector } from '../../../schemas/meta/label-selector.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { resources } from '../../data/resource.js';
import { useList } from '../../data/use-list.js';
import { useObject } from '../../data/use-object.js';
import { Meter } from '../../ui/meter.js';
import { Empty } from '../../ui/states.js';
import type { Column } from '../../ui/table.js';
import { MemberStatus, memberStatusText, Message, NameLink } from './federation-text.js';
import { PagedCard } from '../paged-card.js';
import { ALLOCATIONS, type Member, useMembers } from './use-federation.js';

/** Each lists all its members. */
const ALLOCATIONS_MAX = 200;
const WORKLOADS_SHOWN = 6;

interface Row {
  readonly name: string;
  /** Undefined if the user may not read it. */
  readonly member: Member | undefined;
  readonly shares: readonly (Share & { readonly workload: string })[];
  readonly replicas: number;
}

function selectedMembers({ spec }: Placement, namespace: KubeObject, members: readonly Member[]): Member[] {
  const isPermitted = compileLabelSelector(namespace.metadata.annotations?.[PERMITTED_CLUSTERS_ANNOTATION] ?? '');
  return members.filter(
    ({ profile: { metadata } }) =>
      isPermitted(metadata.labels ?? {}) && matchesSelector(spec.clusters ?? {}, metadata.labels),
  );
}

function rowsOf(selected: readonly Member[], members: readonly Member[], allocations: readonly Allocation[]): Row[] {
  const all = allocations.flatMap(({ metadata, spec }) =>
    spec.clusters
      .filter(({ replicas, surplus = 0 }) => replicas + surplus > 0)
      .map((share) => ({ ...share, workload: metadata.ownerReferences?.[0]?.name ?? metadata.name })),
  );
  const [byMember, known] = [Map.groupBy(all, ({ name }) => name), new Map(members.map((one) => [one.name, one]))];
  return [...new Set([...selected.map(({ name }) => name), ...byMember.keys()])].sort().map((name) => {
    const shares = byMember.get(name) ?? [];
    return { name, member: known.get(name), shares, replicas: shares.reduce((sum, one) => sum + one.replicas, 0) };
  });
}

function sharesText({ shares }: Row): string {
  const texts = shares.slice(0, WORKLOADS_SHOWN).map(({ workload, replicas, surplus, failedOver }) => {
    const moved = surplus ? ` (${surplus} ${failedOver ? 'failed over' : 'moving away'})` : '';
    return `${workload}: ${replicas}${moved}`;
  });
  return texts.join(', ') + (shares.length > WORKLOADS_SHOWN ? ` and ${shares.length - WORKLOADS_SHOWN} more` : '');
}

function columnsOf({ spec }: Placement, total: number): Column<Row>[] {
  const { stagesBy } = spec.rollout ?? {};
  const stage: Column<Row> = {
    header: 'Stage',
    wide: true,
    cell: ({ member }) => new Map(Object.entries(member?.profile.metadata.labels ?? {})).get(stagesBy!) ?? '–',
  };
  const share: Column<Row> = {
    header: 'Share of replicas',
    width: '30%',
    cell: ({ name, replicas }) => (
      <Meter
        label={`Share of ${name}`}
        value={replicas}
        max={total}
        tone="progress"
        text={replicas.toLocaleString('en')}
      />
    ),
  };
  const isDivided = spec.replicas === 'Divide';
  const workloadsOf = (row: Row) =>
    isDivided ? sharesText(row) : ['all duplicated', sharesText(row)].filter(Boolean).join('; ');
  return [
    { header: 'Name', cell: ({ name, member }) => (member ? <NameLink path="members" name={name} /> : name) },
    { header: 'Status', cell: ({ member }) => (member ? <MemberStatus member={member} /> : '–') },
    ...(stagesBy ? [stage] : []),
    ...(isDivided ? [share] : []),
    { header: 'Workloads', wide: isDivided, cell: (row) => <Message>{workloadsOf(row)}</Message> },
  ];
}

export function SharesCard({ placement }: { placement: Placement }): ReactElement {
  const { namespace, name } = placement.metadata;
  const members = useMembers();
  const home = useObject(resources.namespaces, undefined, namespace);
  const allocations = useList<Allocation>(ALLOCATIONS, { namespace, limit: ALLOCATIONS_MAX });
  const items = useMemo(() => {
    const all = members.data?.items ?? [];
    const own = allocations.data?.items.filter(({ spec }) => spec.placement === name) ?? [];
    return rowsOf(home.data ? selectedMembers(placement, home.data, all) : [], all, own);
  }, [members.data, home.data, allocations.data, placement]);
  const sources = [allocations, members, home];
  const error = allocations.error ?? (items.length === 0 ? sources.find((one) => one.error)?.error : undefined);
  const isShown = !error && !sources.some(({ isLoading }) => isLoading);
  return (
    <PagedCard
      title="Members"
      list={{ data: isShown ? { items, isTruncated: false } : undefined, error }}
      description={allocations.data?.isTruncated && `Only the first ${ALLOCATIONS_MAX} workloads are counted.`}
      columns={columnsOf(
        placement,
        items.reduce((sum, row) => sum + row.replicas, 0),
      )}
      rowKey={(row) => row.name}
      textOf={(row) => `${row.name} ${row.member ? memberStatusText(row.member) : ''} ${sharesText(row)}`}
      isTroubled={({ member }) => member?.problem !== undefined}
      empty={<Empty icon="federation" title="The Placement selects no member" />}
    />
  );
}
