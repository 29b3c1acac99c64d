/** The inventory's items in three tables: what is at risk, what is covered, and what is left out on purpose. */
import type { ReactElement } from 'react';
import { type CoverageState, type InventoryItem, isAtRisk, labelOf } from '../../../schemas/backups/inventory.js';
import { type FindSize, UsedCell } from '../../details/claim-usage.js';
import { ObjectLink } from '../../shell/details.js';
import { Age } from '../../ui/age.js';
import { Sentence } from '../../ui/sentence.js';
import { Empty } from '../../ui/states.js';
import { Status, type Tone } from '../../ui/status.js';
import type { Column } from '../../ui/table.js';
import { Text } from '../../ui/text.js';
import { PagedCard } from '../paged-card.js';

const STATES: Readonly<Record<CoverageState, readonly [string, Tone]>> = {
  Covered: ['Covered', 'neutral'],
  Pending: ['No backup yet', 'warning'],
  Failed: ['Failed', 'error'],
  Uncovered: ['Not covered', 'warning'],
  Empty: ['No data yet', 'neutral'],
  Accepted: ['Accepted', 'neutral'],
  ReadOnly: ['Read-only', 'neutral'],
};

const KINDS: Readonly<Record<InventoryItem['kind'], string>> = {
  Claim: 'Claim',
  HostPath: 'Host path',
  ReleasedVolume: 'Released volume',
  Storage: 'Other storage',
  Image: 'Image',
};

export const isCovered = ({ state }: InventoryItem): boolean => state === 'Covered';

function DataCell({ item: { kind, namespace, name, objects } }: { item: InventoryItem }): ReactElement {
  const [resource = '', owner = ''] = objects[0]!.split('/');
  return (
    <div className="backups-data">
      <ObjectLink to={{ resource, namespace, name: owner }}>
        <Text>{name}</Text>
      </ObjectLink>
      <div className="muted small">
        <Text>{`${KINDS[kind]}${owner === name ? '' : ` of ${owner}`} in ${namespace}`}</Text>
      </div>
    </div>
  );
}

function StateCell({ item: { state, message, fix, last } }: { item: InventoryItem }): ReactElement {
  const [label, tone] = STATES[state];
  return (
    <div className="backups-state">
      <Status tone={tone}>{label}</Status>
      {message && (
        <p className="backups-sentence">
          <Sentence text={message} />
        </p>
      )}
      {fix && (
        <p className="backups-sentence secondary small">
          <Sentence text={fix} />
        </p>
      )}
      {last && (
        <p className="narrow-only secondary small">
          Last backup <Age time={last.time} ago />
        </p>
      )}
    </div>
  );
}

const DATA: Column<InventoryItem> = { header: 'Data', width: '30%', cell: (item) => <DataCell item={item} /> };
const STATE: Column<InventoryItem> = { header: 'State', cell: (item) => <StateCell item={item} /> };
const METHOD: Column<InventoryItem> = { header: 'Method', wide: true, cell: ({ last }) => last?.method };
const LAST: Column<InventoryItem> = {
  header: 'Last backup',
  align: 'right',
  width: 120,
  cell: ({ last }) => (last ? <Age time={last.time} ago /> : <span className="muted">None</span>),
};

interface InventoryCardsProps {
  readonly items: readonly InventoryItem[];
  readonly findSize: FindSize;
}

export function InventoryCards({ items, findSize }: InventoryCardsProps): ReactElement {
  const used: Column<InventoryItem> = {
    header: 'Used',
    align: 'right',
    width: 100,
    cell: ({ kind, namespace, name }) => <UsedCell size={kind === 'Claim' ? findSize(namespace, name) : undefined} />,
  };
  const card = (title: string, description: string, rows: InventoryItem[], columns: Column<InventoryItem>[]) =>
    rows.length > 0 && (
      <PagedCard
        title={title}
        description={description}
        list={{ data: { items: rows, isTruncated: false }, error: undefined }}
        columns={columns}
        rowKey={labelOf}
        textOf={(item) => `${labelOf(item)} ${item.objects.join(' ')}`}
        isTroubled={({ state }) => state === 'Failed'}
        empty={null}
      />
    );
  if (items.length === 0)
    return (
      <Empty icon="backups" title="No workload keeps data here">
        Claims, host paths and images that exist only on a node are listed once a workload has them.
      </Empty>
    );
  const withState = [DATA, STATE, { ...used, wide: true }, { ...LAST, wide: true }];
  const leftOut = items.filter((item) => !isAtRisk(item) && !isCovered(item));
  return (
    <>
      {card('At risk', 'A restore would lack this, or have an older copy.', items.filter(isAtRisk), withState)}
      {card('Covered', 'The last backup has this.', items.filter(isCovered), [DATA, METHOD, used, LAST])}
      {card(
        'Left out',
        'No backup has this, because it is accepted as a gap or has no data of its own.',
        leftOut,
        withState,
      )}
    </>
  );
}
