import { memo, type ReactElement } from 'react';
import type { HostSummary, ShardGroup } from '../../../schemas/chaos/actors-api.js';
import type { ActorKind } from '../../../schemas/messages/admin.js';
import { Card } from '../../ui/card.js';
import { Status, type Tone } from '../../ui/status.js';
import { plural, Text } from '../../ui/text.js';
import { KillButton } from './kill-button.js';

const LEASES: Record<HostSummary['lease'], readonly [Tone, string]> = {
  held: ['ok', 'Running'],
  leaving: ['progress', 'Leaving'],
  lost: ['error', 'Cannot reach the store'],
  silent: ['error', 'Not responding'],
};
const KINDS: readonly (readonly [ActorKind, string])[] = [
  ['interleaving', 'Scheduler, nodes'],
  ['controller', 'Controllers'],
  ['resource', 'Objects'],
];
/** The least number of waiting messages for each colour. */
const LEVELS = [0, 1, 10, 100];

interface HostCardProps {
  readonly host: HostSummary;
  readonly groups: readonly ShardGroup[];
  readonly isOnly: boolean;
}

export function HostCard({ host, groups, isOnly }: HostCardProps): ReactElement {
  const [tone, state] = LEASES[host.lease];
  return (
    <Card
      title={<Text>{`Host ${host.name}`}</Text>}
      actions={
        <>
          <Status tone={tone}>{state}</Status>
          {!isOnly && (
            <KillButton
              target="host"
              selector={host.name}
              size="small"
              disabledReason={
                host.allowsChaos ? undefined : 'This host does not accept faults. It needs --allow-chaos.'
              }
              confirm={{
                title: `Kill host ${host.name}?`,
                body: 'The process gets SIGKILL, and the other hosts take over its shards. You or systemd must restart it.',
                danger: true,
              }}
            >
              Kill host
            </KillButton>
          )}
        </>
      }
    >
      {host.lease === 'silent' ? (
        <p className="muted">
          This host holds a lease but does not answer. It may be paused, cut off, or of an earlier release.
        </p>
      ) : (
        <ShardMap groups={groups} />
      )}
    </Card>
  );
}

function ShardMap({ groups }: { groups: readonly ShardGroup[] }): ReactElement {
  const shards = groups.flatMap(({ type, shards }) => shards.map(([slot, , waiting]) => ({ type, slot, waiting })));
  const busiest = shards.reduce((most, shard) => (shard.waiting > most.waiting ? shard : most), {
    type: '',
    slot: 0,
    waiting: 0,
  });
  return (
    <div className="actors-map">
      {KINDS.map(([kind, label]) => (
        <div key={kind} className="actors-kind">
          <span className="muted small">{label}</span>
          <div className="actors-shards" aria-hidden="true">
            {groups.map((group) => group.kind === kind && <Shards key={group.type} group={group} />)}
          </div>
        </div>
      ))}
      <div className="actors-legend muted small">
        <span className="truncate">
          {plural(shards.length, 'shard')} ·{' '}
          {busiest.waiting === 0 ? (
            'all idle'
          ) : (
            <Text>{`${busiest.waiting} waiting in ${busiest.type}#${busiest.slot}`}</Text>
          )}
        </span>
        <span className="actors-scale" aria-hidden="true">
          Waiting
          {LEVELS.map((least, level) => (
            <span key={least}>
              <i className="actors-shard" data-level={level} /> {least === 0 ? '0' : `${least}+`}
            </span>
          ))}
        </span>
      </div>
    </div>
  );
}

const Shards = memo(function Shards({ group: { type, shards } }: { group: ShardGroup }): ReactElement[] {
  return shards.map(([slot, epoch, waiting]) => (
    <i
      key={slot}
      className="actors-shard"
      data-level={LEVELS.findLastIndex((least) => waiting >= least)}
      title={`${type}#${slot}: epoch ${epoch}, ${waiting} waiting`}
    />
  ));
});
