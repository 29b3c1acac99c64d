import { type ReactElement, type ReactNode, useState } from 'react';
import { Age } from '../../ui/age.js';
import { Card } from '../../ui/card.js';
import { Icon } from '../../ui/icon.js';
import { StatusIcon } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { plural, Text } from '../../ui/text.js';
import type { Shard, ShardMove, ShardMoves } from './shard-moves.js';

const COLUMNS: readonly Column<readonly [type: string, shards: readonly Shard[]]>[] = [
  { header: 'Type', cell: ([type]) => type, width: '55%' },
  { header: 'Slots', cell: ([, shards]) => shards.map(({ slot }) => slot).join(', ') },
];

export function MovesCard({ moves: { pending, completed } }: { moves: ShardMoves }): ReactElement {
  return (
    <Card title="Shard moves" flush>
      {pending.length + completed.length === 0 && (
        <p className="actors-move muted">
          No shard has moved since you opened this screen. Add or kill a host to see it.
        </p>
      )}
      {pending.map((move) => (
        <Move key={move.from} move={move} />
      ))}
      {completed.map((move) => (
        <Move key={`${move.from} ${move.to} ${move.timeMs}`} move={move}>
          <Age time={move.timeMs} ago />
        </Move>
      ))}
    </Card>
  );
}

function Move({ move: { from, to, shards }, children }: { move: ShardMove; children?: ReactNode }): ReactElement {
  const [isOpen, setOpen] = useState(false);
  const count = plural(shards.length, 'shard');
  return (
    <details className="actors-move" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        <StatusIcon tone={to === undefined ? 'warning' : 'ok'} />
        <span className="spacer wrap">
          {count} {to === undefined ? 'of' : 'moved from'} <HostName name={from} />{' '}
          {to === undefined ? 'without a responding owner' : 'to '}
          {to !== undefined && <HostName name={to} />}
        </span>
        <span className="muted small">{children}</span>
        <Icon name="chevron-down" size={14} />
      </summary>
      {isOpen && <ShardList shards={shards} />}
    </details>
  );
}

function HostName({ name }: { name: string }): ReactElement {
  return (
    <strong>
      <Text>{name}</Text>
    </strong>
  );
}

function ShardList({ shards }: { shards: readonly Shard[] }): ReactElement {
  const sorted = shards.toSorted((a, b) => a.type.localeCompare(b.type, 'en') || a.slot - b.slot);
  const rows = [...Map.groupBy(sorted, ({ type }) => type)];
  return <Table label="Shards" columns={COLUMNS} rows={rows} rowKey={([type]) => type} />;
}
