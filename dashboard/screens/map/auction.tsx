/** Why a pod runs on its node or is pending. Other screens may embed it. */
import type { ReactElement } from 'react';
import type { PastAuction, PoolResponse } from '../../../schemas/messages/placement.js';
import { requestsText } from '../../../schemas/placement/amounts.js';
import { policyFacts } from '../../../schemas/placement/policy-texts.js';
import { Age } from '../../ui/age.js';
import { CommandLine } from '../../ui/code.js';
import { Facts } from '../../ui/facts.js';
import { Stack } from '../../ui/page.js';
import { ErrorState, Loading, Notice } from '../../ui/states.js';
import { StatusIcon } from '../../ui/status.js';
import { Table } from '../../ui/table.js';
import { plural, Text } from '../../ui/text.js';
import { Bids, formatScore } from './bids.js';
import { Declines } from './declines.js';
import { type Placement, usePlacement } from './use-placement.js';
import './auction.css';
import { shellWord } from '../../../schemas/text/shell-word.js';

export function Auction({ namespace, name }: { namespace: string; name: string }): ReactElement {
  const { data: placement, error, refresh } = usePlacement(namespace, name);
  if (!placement) return error ? <ErrorState error={error} retry={refresh} /> : <Loading />;
  const { asks, priority, schedulerName, nominatedNode, held, now } = placement;
  return (
    <Stack>
      <Outcome placement={placement} />
      <Facts
        items={[
          ['Requests', requestsText(asks)],
          ['Priority', priority === 0 ? '' : String(priority)],
          ['Profile', schedulerName === 'default-scheduler' ? '' : schedulerName],
          ['Nominated', nominatedNode],
          ...policyFacts(placement),
        ]}
      />
      {now && now.best.length > 0 && <Bids placement={placement} now={now} />}
      {now && now.reasons.length > 0 && <Declines now={now} />}
      {held && <LastAuction held={held} />}
      <CommandLine command={`troupe explain-placement ${shellWord(name)} -n ${shellWord(namespace)}`} />
    </Stack>
  );
}

/** Kubernetes says this about every pod, although it concerns only those with devices. */
const NO_CLAIMS = ' no new claims to deallocate,';

function Outcome({ placement }: { placement: Placement }): ReactElement {
  const { standing, node, held, now, message, schedulerName } = placement;
  if (standing === 'gated')
    return <Notice title="Scheduling is gated">Remove the pod’s schedulingGates to start its auction.</Notice>;
  if (standing === 'ended')
    return (
      <Notice title="The pod has terminated or is being deleted">
        {node && (
          <>
            It was placed on <Text>{node}</Text>.
          </>
        )}
      </Notice>
    );
  if (standing === 'foreign')
    return (
      <Notice title="Another scheduler places this pod">
        No profile of this cluster serves <Text>{schedulerName}</Text>.
      </Notice>
    );
  if (standing === 'bound')
    return held && held.node === node ? (
      <p className="auction-winner">
        <StatusIcon tone="ok" />{' '}
        <strong>
          <Text>{node}</Text>
        </strong>{' '}
        won the auction <Age time={held.at} ago />
      </p>
    ) : (
      <Notice
        title={
          <>
            Runs on <Text>{node}</Text>
          </>
        }
      >
        Its auction is no longer on record, or it was bound without one.
      </Notice>
    );
  if (!message && held?.node)
    return (
      <Notice
        tone="progress"
        title={
          <>
            <Text>{held.node}</Text> won the auction
          </>
        }
      >
        The pod waits for its volumes or devices. See the events of its claims.
      </Notice>
    );
  const title = now?.fitting === 0 && now.silentNodes === 0 ? 'No node accepts this pod' : 'The pod is pending';
  return (
    <Notice tone="warning" title={title}>
      <Text>{message?.replace(NO_CLAIMS, '') ?? 'It has had no auction yet.'}</Text>
    </Notice>
  );
}

function describePool({ said, offers, reasons = {} }: PoolResponse): string {
  if (said === 'silent') return 'No response';
  const declined = Object.entries(reasons).map(([reason, count]) => `${count} ${reason}`);
  return said === 'offers' ? plural(offers, 'offer') : declined.join(', ') || 'Declined';
}

function LastAuction({ held: { at, pods, pools, asked, awarded } }: { held: PastAuction }): ReactElement {
  return (
    <div className="auction-part">
      <h3>Last auction</h3>
      <p className="muted small">
        <Age time={at} ago />, in {asked.length} of {plural(pools, 'pool')}
        {pods > 1 && `, for ${plural(pods, 'identical pod')}; ${awarded} placed`}.
        {asked.some(({ best }) => best !== undefined) &&
          ' Its scores leave out the points for spreading and pod affinity.'}
      </p>
      <Table
        label="Responses of the pools"
        rows={asked}
        rowKey={({ pool }) => pool}
        columns={[
          { header: 'Pool', cell: ({ pool }) => pool },
          { header: 'Nodes', align: 'right', cell: ({ nodes }) => nodes },
          { header: 'Response', cell: describePool },
          { header: 'Best', align: 'right', cell: ({ best }) => (best === undefined ? '–' : formatScore(best)) },
        ]}
      />
    </div>
  );
}
