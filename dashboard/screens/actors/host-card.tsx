import { memo, type ReactElement } from 'react';
import type { HostSummary, ShardGroup } from '../../../schemas/chaos/actors-api.js';
import type { ActorKind } from '../../../schemas/messages/admin.js';
import { useNow } from '../../ui/age.js';
import { Card } from '../../ui/card.js';
import { Status, type Tone } from '../../ui/status.js';
import { plural, Text, visibleText } from '../../ui/text.js';
import { KillButton } from './kill-button.js';
import { type CompletedMove, shardName } from './shard-moves.js';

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
/** How long a shard that has come from another host stands out. */
const ARRIVAL_SHOWN_MS = 60_000;

interface HostCardProps {
  readonly host: HostSummary;
  readonly groups: readonly ShardGroup[];
  readonly arrivals: readonly CompletedMove[];
  readonly isOnly: boolean;
}

export function HostCard({ host, groups, arrivals, isOnly }: HostCardProps): ReactElement {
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
                body: 'The process gets SIGKILL, and the other hosts take over its shards. It stays down unless a supervisor or systemd restarts it.',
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
        <p className="muted">This host holds a lease but does not answer. It may be paused or cut off.</p>
      ) : (
        <ShardMap groups={groups} arrivals={arrivals} />
      )}
    </Card>
  );
}

function ShardMap({ groups, arrivals }: Pick<HostCardProps, 'groups' | 'arrivals'>): ReactElement {
  const nowMs = useNow();
  const recent = arrivals.filter(({ timeMs }) => nowMs - timeMs < ARRIVAL_SHOWN_MS).reverse();
  const origins = new Map(recent.flatMap(({ from, shards }) => shards.map((shard) => [shardName(shard), from])));
  const shards = groups.flatMap(({ type, shards }) => shards.map(([slot, , waiting]) => ({ type, slot, waiting })));
  const arrived = shards.filter((shard) => origins.has(shardName(shard))).length;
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
            {groups.map(
              (group) =>
                group.kind === kind && (
                  <Shards key={group.type} group={group} origins={origins.size > 0 ? origins : undefined} />
                ),
            )}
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
        {arrived > 0 && (
          <span>
            <i className="actors-shard" data-arrived /> {arrived.toLocaleString('en')} just moved here
          </span>
        )}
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

interface ShardsProps {
  readonly group: ShardGroup;
  /** The host that each newly arrived shard came from. Undefined if there is none, so that the props stay equal. */
  readonly origins: ReadonlyMap<string, string> | undefined;
}

const Shards = memo(function Shards({ group: { type, shards }, origins }: ShardsProps): ReactElement[] {
  return shards.map(([slot, epoch, waiting]) => {
    const name = shardName({ type, slot });
    const origin = origins?.get(name);
    return (
      <i
        key={slot}
        className="actors-shard"
        data-level={LEVELS.findLastIndex((least) => waiting >= least)}
        data-arrived={origin && true}
        title={`${name}: epoch ${epoch}, ${waiting} waiting${origin ? `, from ${visibleText(origin)}` : ''}`}
      />
    );
  });
});
