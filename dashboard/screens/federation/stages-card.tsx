import type { ReactElement } from 'react';
import { isHalt, pendingOf } from '../../../schemas/federation/federation-report.js';
import type { PendingObject, Placement, PlacementStage } from '../../../schemas/federation/placement.js';
import { Card } from '../../ui/card.js';
import { Status, type Tone } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Text } from '../../ui/text.js';
import { fraction, Message } from './federation-text.js';

interface Row extends PlacementStage {
  readonly tone: Tone;
  readonly text: string;
  /** The workloads that `text` is about. */
  readonly objects: readonly PendingObject[];
}

/** Each workload rolls out by itself, so a stage shows the worst of their states. */
function rowsOf(placement: Placement): Row[] {
  const [stages, pending] = [placement.status?.stages ?? [], pendingOf(placement)];
  const indexOf = ({ stage }: PendingObject) => stages.findIndex(({ name }) => name === stage);
  return stages.map((stage, index) => {
    const here = pending.filter((one) => indexOf(one) === index);
    const earlier = pending.filter((one) => indexOf(one) >= 0 && indexOf(one) < index);
    const row = (tone: Tone, text: string, objects: readonly PendingObject[] = []) => ({
      ...stage,
      tone,
      text,
      objects,
    });
    if (here.some(isHalt)) return row('error', 'Halted', here.filter(isHalt));
    if (here.length > 0) return row('progress', 'Updating', here);
    if (stage.reachableClusters === 0) return row('neutral', 'Skipped');
    const unstaged = pending.filter((one) => one.stage === undefined);
    if (earlier.length === 0 && unstaged.length > 0) return row('progress', 'Not ready', unstaged);
    return earlier.length > 0 ? row('neutral', 'Waiting', earlier) : row('ok', 'Up to date');
  });
}

const COLUMNS: readonly Column<Row>[] = [
  {
    header: 'Stage',
    cell: ({ name }) => (name ? <Text>{name}</Text> : <span className="muted">Without the label</span>),
  },
  {
    header: 'Rollout',
    cell: ({ tone, text, objects }) => (
      <>
        <Status tone={tone}>{text}</Status>
        {objects.length > 0 && <Message>{objects.map(({ object }) => object).join(', ')}</Message>}
      </>
    ),
  },
  { header: 'Reachable', align: 'right', cell: (row) => fraction(row.reachableClusters, row.clusters) },
];

export function StagesCard({ placement }: { placement: Placement }): ReactElement {
  const { stagesBy, maxUnavailable } = placement.spec.rollout ?? {};
  const pace = maxUnavailable === undefined ? '' : `, updating ${maxUnavailable} at once`;
  return (
    <Card flush title="Stages" description={<Text>{`By the label ${stagesBy}${pace}`}</Text>}>
      <Table label="List of stages" columns={COLUMNS} rows={rowsOf(placement)} rowKey={(_, index) => index} />
    </Card>
  );
}
