/** One member: its state, its capacity, and the objects that it receives. */
import { type ReactElement, useMemo } from 'react';
import { FEDERATION_NAMESPACE, workNamespaceOf } from '../../../schemas/federation/cluster-profile.js';
import { type WorkReport, workReportOf } from '../../../schemas/federation/federation-report.js';
import type { Work } from '../../../schemas/federation/work.js';
import { typeOf } from '../../data/resource.js';
import { useList } from '../../data/use-list.js';
import { openDetails } from '../../shell/details.js';
import { Age } from '../../ui/age.js';
import { Button, LinkButton } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { CommandLine } from '../../ui/code.js';
import { Facts, Labels } from '../../ui/facts.js';
import { Page, Stack } from '../../ui/page.js';
import { Empty, ErrorState, Loading, Notice } from '../../ui/states.js';
import { Status, type Tone } from '../../ui/status.js';
import type { Column } from '../../ui/table.js';
import { plural, Text } from '../../ui/text.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import { BREADCRUMB, coresText, MemberStatus, Message } from './federation-text.js';
import { PagedCard } from '../paged-card.js';
import { LIST_MAX, type Member, PROFILES, useMembers, WORKS } from './use-federation.js';

type Row = WorkReport & { readonly name: string };

const TONES: Readonly<Record<WorkReport['state'], Tone>> = {
  Applied: 'ok',
  Pending: 'progress',
  Deleting: 'progress',
  Failed: 'error',
};

const COLUMNS: readonly Column<Row>[] = [
  {
    header: 'Object',
    cell: ({ object }) => (
      <span className="wrap">
        <Text>{object}</Text>
      </span>
    ),
  },
  {
    header: 'Status',
    cell: ({ state, message }) => (
      <>
        <Status tone={TONES[state]}>{state}</Status>
        {message && <Message>{message}</Message>}
      </>
    ),
  },
];

export function MemberPage({ name }: { name: string }): ReactElement {
  const { data, error } = useMembers();
  const member = data?.items.find((one) => one.name === name);
  if (member) return <MemberDetails member={member} />;
  const missing = (
    <Empty icon="search" title="No such member" action={<LinkButton href="/federation">All members</LinkButton>} />
  );
  return (
    <Page title={name} breadcrumb={BREADCRUMB}>
      <Card>{data ? missing : error ? <ErrorState error={error} /> : <Loading />}</Card>
    </Page>
  );
}

function MemberDetails({ member }: { member: Member }): ReactElement {
  const { name, problem, capacity, version, since, labels } = member;
  const { data, error } = useList<Work>(WORKS, { namespace: workNamespaceOf(name), limit: LIST_MAX });
  const rows = useMemo(
    () => data && { ...data, items: data.items.map((work) => ({ ...workReportOf(work), name: work.metadata.name })) },
    [data],
  );
  const details = () => openDetails({ resource: typeOf(PROFILES), namespace: FEDERATION_NAMESPACE, name });
  const allocatable =
    capacity &&
    `${plural(capacity.nodes, 'ready node')}, ${coresText(capacity.cpuMillis)} cores, ${formatBytes(capacity.memoryBytes)}`;
  return (
    <Page
      title={name}
      breadcrumb={BREADCRUMB}
      status={<MemberStatus member={member} />}
      actions={<Button onClick={details}>Details</Button>}
    >
      {problem && (
        <Notice tone="error" title={<Text>{problem.cause}</Text>}>
          <Stack gap={2}>
            <p>{problem.advice} The rest of this page is what the member last reported.</p>
            {problem.command && <CommandLine command={`troupe federation ${problem.command.join(' ')}`} />}
          </Stack>
        </Notice>
      )}
      <Card>
        <Facts
          items={[
            ['In this state for', <Age key="since" time={since} />],
            ['Kubernetes version', version],
            ['Allocatable', allocatable],
            ['Labels', Object.keys(labels).length > 0 && <Labels key="labels" labels={labels} />],
          ]}
        />
      </Card>
      <PagedCard
        title="Objects"
        list={{ data: rows, error }}
        columns={COLUMNS}
        rowKey={(row) => row.name}
        textOf={({ object, state }) => `${object} ${state}`}
        isTroubled={({ state }) => state === 'Failed'}
        empty={<Empty title="No objects">No Placement sends anything to this member.</Empty>}
      />
    </Page>
  );
}
