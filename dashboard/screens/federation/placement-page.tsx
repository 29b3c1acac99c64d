/** One Placement: what has not rolled out, its stages, and each member's share. */
import type { ReactElement } from 'react';
import { conditionOf } from '../../../schemas/federation/cluster-profile.js';
import { isFailure, isHalt, pendingOf } from '../../../schemas/federation/federation-report.js';
import type { PendingObject, Placement } from '../../../schemas/federation/placement.js';
import { selectorText } from '../../../schemas/meta/label-selector.js';
import { typeOf } from '../../data/resource.js';
import { ObjectLink, openDetails } from '../../shell/details.js';
import { Button, LinkButton } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { Facts } from '../../ui/facts.js';
import { Page } from '../../ui/page.js';
import { Empty, ErrorState, Loading, Notice } from '../../ui/states.js';
import { Status } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Text } from '../../ui/text.js';
import { BREADCRUMB, fraction, Message, PlacementStatus, reachableText } from './federation-text.js';
import { SharesCard } from './shares-card.js';
import { StagesCard } from './stages-card.js';
import { PLACEMENTS, usePlacements } from './use-federation.js';

export function PlacementPage({ namespace, name }: { namespace: string; name: string }): ReactElement {
  const { data, error } = usePlacements([namespace]);
  const placement = data?.items.find(({ metadata }) => metadata.name === name);
  const missing = (
    <Empty
      icon="search"
      title="No such Placement"
      action={<LinkButton href="/federation">All Placements</LinkButton>}
    />
  );
  return (
    <Page
      title={`${namespace}/${name}`}
      breadcrumb={BREADCRUMB}
      status={placement && <PlacementStatus placement={placement} />}
      actions={
        placement && (
          <Button onClick={() => openDetails({ resource: typeOf(PLACEMENTS), namespace, name })}>Details</Button>
        )
      }
    >
      {placement ? (
        <PlacementDetails placement={placement} />
      ) : (
        <Card>{data ? missing : error ? <ErrorState error={error} /> : <Loading />}</Card>
      )}
    </Page>
  );
}

function PlacementDetails({ placement }: { placement: Placement }): ReactElement {
  const { metadata, spec, status } = placement;
  const [reachable, conflict] = [conditionOf(placement, 'ClustersReachable'), conditionOf(placement, 'Conflict')];
  const selector = selectorText(spec.sites ?? spec.clusters ?? {});
  const { failover, spread } = spec;
  return (
    <>
      {reachable?.status === 'False' && (
        <Notice tone="warning" title={`Rollouts skip ${spec.sites ? 'offline sites' : 'unreachable members'}`}>
          <Text>{reachable.message}</Text>
        </Notice>
      )}
      {conflict?.status === 'True' && (
        <Notice tone="warning" title="An older Placement selects some of the workloads">
          <Text>{conflict.message}</Text>
        </Notice>
      )}
      <Card>
        <Facts
          items={[
            [
              'Selects',
              `${selector ? '' : 'all '}${spec.sites ? 'sites' : 'members'}${selector && ` with ${selector}`}`,
            ],
            ['Reachable', reachableText(placement)],
            [
              'Replicas',
              spec.replicas === 'Divide' ? `divided${spread ? `, spread by ${spread.by}` : ''}` : 'duplicated',
            ],
            ['Failover', failover && `after ${failover.after}, ${failover.failback ? 'with' : 'without'} failback`],
            ['Objects ready', fraction(status?.readyObjects, status?.objects)],
          ]}
        />
      </Card>
      {pendingOf(placement).length > 0 && <PendingCard placement={placement} />}
      {status?.stages && <StagesCard placement={placement} />}
      {spec.sites ? (
        <div>
          <LinkButton href={`/resources/pods?ns=${metadata.namespace}&wide=1`}>Show the pods of all sites</LinkButton>
        </div>
      ) : (
        <SharesCard placement={placement} />
      )}
    </>
  );
}

function PendingCard({ placement }: { placement: Placement }): ReactElement {
  const { metadata, status = {} } = placement;
  const [pending, total] = [pendingOf(placement), (status.objects ?? 0) - (status.readyObjects ?? 0)];
  const columns: readonly Column<PendingObject>[] = [
    {
      header: 'Object',
      cell: ({ object }) => {
        const [resource = '', name = ''] = object.split('/');
        return (
          <ObjectLink className="wrap" to={{ resource, namespace: metadata.namespace, name }}>
            <Text>{object}</Text>
          </ObjectLink>
        );
      },
    },
    {
      header: 'Status',
      cell: (one) => (
        <>
          <Status tone={isFailure(one) ? 'error' : 'progress'}>
            <Text>{isHalt(one) ? 'Halted' : one.reason}</Text>
          </Status>
          <Message>{one.message}</Message>
        </>
      ),
    },
  ];
  return (
    <Card
      flush
      title="Not rolled out yet"
      description={total > pending.length && `The first ${fraction(pending.length, total)}`}
    >
      <Table label="List of pending objects" columns={columns} rows={pending} rowKey={(_, index) => index} />
    </Card>
  );
}
