import type { ReactElement } from 'react';
import type { HostItem, HostSummary, ShardGroup } from '../../../schemas/chaos/actors-api.js';
import { OutageNotice } from '../../details/outage-notice.js';
import { Card, Stat, Stats } from '../../ui/card.js';
import { Grid, Page, Stack } from '../../ui/page.js';
import { ErrorState, Forbidden, Loading, Notice } from '../../ui/states.js';
import { Text } from '../../ui/text.js';
import { ActorTable } from './actor-table.js';
import { HostCard } from './host-card.js';
import { KillButton } from './kill-button.js';
import { MovesCard } from './moves-card.js';
import { RecoveryCard } from './recovery-card.js';
import { itemsOf, useItems } from './use-items.js';
import { useShardMoves } from './use-shard-moves.js';
import './actors.css';

export function ActorsScreen(): ReactElement {
  const { data, error } = useItems<HostItem>('/troupe/v1/hosts?watch=true');
  const hosts = itemsOf(data, 'host').sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const groups = itemsOf(data, 'shards');
  const moves = useShardMoves(data);
  const hasMoves = hosts.length > 1 || moves.pending.length + moves.completed.length > 0;
  const isForbidden = error?.code === 403;
  const isShown = data !== undefined && !isForbidden;
  return (
    <Page
      title="Actors"
      description="Every object, scheduler, controller and node agent is an actor. Kill one, and watch it recover."
      actions={
        <KillButton target="actor" selector="*" variant="primary" icon="actors">
          Kill a random actor
        </KillButton>
      }
    >
      {data?.error && (
        <Notice tone="error" title="The hosts' state is out of date">
          <Text>{data.error}</Text>
        </Notice>
      )}
      <OutageNotice />
      {isShown && <Totals hosts={hosts} groups={groups} />}
      <div className="actors-columns">
        {isShown ? (
          <Stack>
            {hasMoves && <MovesCard moves={moves} />}
            <Grid min={360}>
              {hosts.map((host) => (
                <HostCard
                  key={host.name}
                  host={host}
                  groups={groups.filter((group) => group.host === host.name)}
                  arrivals={moves.completed.filter(({ to }) => to === host.name)}
                  isOnly={hosts.length === 1}
                />
              ))}
            </Grid>
          </Stack>
        ) : (
          <Card title="Hosts">
            {isForbidden ? (
              <Forbidden verb="watch" resource="hosts.troupe.dev" />
            ) : error ? (
              <ErrorState error={error} />
            ) : (
              <Loading />
            )}
          </Card>
        )}
        {isShown && <RecoveryCard transitions={itemsOf(data, 'transition')} showsHosts={hosts.length > 1} />}
        <ActorTable showsHosts={hosts.length !== 1} />
      </div>
    </Page>
  );
}

const Share = ({ part, whole }: { part: number; whole: number }): ReactElement => (
  <span>
    {part.toLocaleString('en')}
    <span className="actors-whole muted"> / {whole.toLocaleString('en')}</span>
  </span>
);

function Totals({ hosts, groups }: { hosts: readonly HostSummary[]; groups: readonly ShardGroup[] }): ReactElement {
  const count = (value: number): string => Math.round(value).toLocaleString('en');
  const sum = (values: Iterable<number>): number => [...values].reduce((total, value) => total + value, 0);
  const healthy = hosts.filter(({ lease }) => lease === 'held' || lease === 'leaving').length;
  const all = sum(new Map(groups.map(({ type, slots }) => [type, slots])).values());
  // During a handover, two hosts may report the same shard.
  const owned = new Set(groups.flatMap(({ type, shards }) => shards.map(([slot]) => `${type}#${slot}`))).size;
  const waiting = sum(groups.flatMap(({ shards }) => shards.map((shard) => shard[2])));
  return (
    <Stats>
      <Stat
        label="Hosts responding"
        value={<Share part={healthy} whole={hosts.length} />}
        tone={healthy < hosts.length ? 'error' : 'ok'}
      />
      <Stat
        label="Shards with an owner"
        value={<Share part={owned} whole={all} />}
        tone={owned < all ? 'warning' : 'ok'}
      />
      <Stat label="Waiting messages" value={count(waiting)} />
      <Stat label="Commits per second" value={count(sum(hosts.map((host) => host.commitsPerSecond)))} />
    </Stats>
  );
}
