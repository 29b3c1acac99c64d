import type { ReactElement, ReactNode } from 'react';
import { Age } from '../../ui/age.js';
import { Card } from '../../ui/card.js';
import { Icon } from '../../ui/icon.js';
import { StatusIcon } from '../../ui/status.js';
import { plural, Text } from '../../ui/text.js';
import type { Shard, ShardMove, ShardMoves } from './shard-moves.js';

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
  const count = plural(shards.length, 'shard');
  return (
    <details className="actors-move">
      <summary>
        <StatusIcon tone={to === undefined ? 'warning' : 'progress'} />
        <span className="spacer wrap">
          {count} {to === undefined ? 'of' : 'moved from'} <HostName name={from} />{' '}
          {to === undefined ? 'without a responding owner' : 'to '}
          {to !== undefined && <HostName name={to} />}
        </span>
        <span className="muted small">{children}</span>
        <Icon name="chevron-down" size={14} />
      </summary>
      <p className="secondary small wrap">
        <Text>{listShards(shards)}</Text>
      </p>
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

/** For example `nodes#0 · pods#3, 7`. */
function listShards(shards: readonly Shard[]): string {
  const sorted = shards.toSorted((a, b) => a.type.localeCompare(b.type, 'en') || a.slot - b.slot);
  const byType = Map.groupBy(sorted, ({ type }) => type);
  return Array.from(byType, ([type, own]) => `${type}#${own.map(({ slot }) => slot).join(', ')}`).join(' · ');
}
