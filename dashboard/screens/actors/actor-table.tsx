import { type ReactElement, useEffect, useState } from 'react';
import { type ActorItem, compareActors } from '../../../schemas/chaos/actors-api.js';
import { type ActorRow, actorSearchLimits } from '../../../schemas/messages/admin.js';
import { withQuery } from '../../api/request.js';
import { usePreviousWhileLoading } from '../../data/live.js';
import { useQueryParam } from '../../shell/url-state.js';
import { Button } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { SearchInput } from '../../ui/inputs.js';
import { Empty, ErrorState, Forbidden, Loading } from '../../ui/states.js';
import { Status } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Text, visibleText } from '../../ui/text.js';
import { isAgent } from './agents.js';
import { KillButton } from './kill-button.js';
import { itemsOf, useItems } from './use-items.js';

const LIMIT = 100;
/** Each new search is sent to every host. */
const TYPING_PAUSE_MS = 200;

const COLUMNS: readonly Column<ActorRow>[] = [
  { header: 'Actor', cell: (actor) => <Address actor={actor} /> },
  { header: 'Host', width: 90, cell: ({ host }) => host, wide: true },
  {
    header: 'State',
    cell: (actor) => <State actor={actor} />,
    wide: true,
    width: 128,
  },
  { header: 'Epoch', cell: ({ epoch }) => epoch, align: 'right', wide: true, width: 64 },
  { header: 'Waiting', cell: ({ waiting }) => <Count value={waiting} />, align: 'right', wide: true, width: 72 },
  { header: 'Restarts', cell: ({ restarts }) => <Count value={restarts} />, align: 'right', width: 72 },
];

function killColumn(rows: readonly ActorRow[]): Column<ActorRow> {
  return {
    header: '',
    align: 'right',
    width: 64,
    cell: (actor) => (
      <KillButton
        target="actor"
        selector={actor.address}
        size="small"
        variant="ghost"
        aria-label={`Kill ${visibleText(actor.address)}`}
        disabledReason={killBlocker(actor)}
        confirm={confirmSeveralHosts(actor, rows)}
      >
        Kill
      </KillButton>
    ),
  };
}

/** A controller has a row for each host that runs some of its shards, but only one address. */
function confirmSeveralHosts(
  { address }: ActorRow,
  rows: readonly ActorRow[],
): { title: string; body: string } | undefined {
  const hosts = rows.filter((row) => row.address === address).map(({ host }) => visibleText(host));
  if (hosts.length < 2) return undefined;
  return {
    title: `Kill ${visibleText(address)} on ${hosts.length} hosts?`,
    body: `This controller runs on ${hosts.join(', ')}. It is killed, and starts again, on all of them.`,
  };
}

export function ActorTable({ showsHosts }: { showsHosts: boolean }): ReactElement {
  const [typed, setTyped] = useQueryParam('search');
  const [search, setSearch] = useState(typed);
  useEffect(() => {
    const timer = setTimeout(() => setSearch(typed), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  const path = withQuery('/troupe/v1/actors', { search, limit: LIMIT, watch: true });
  const { data, error } = usePreviousWhileLoading(useItems<ActorItem>(path), 'actors');
  const rows = itemsOf(data, 'actor').sort(compareActors);
  if (error?.code === 403)
    return (
      <Card title="Running actors">
        <Forbidden verb="watch" resource="actors.troupe.dev" />
      </Card>
    );
  return (
    <Card
      title="Running actors"
      flush
      actions={
        <SearchInput
          label="Search actors"
          placeholder="Search actors and objects"
          maxLength={actorSearchLimits.lengthMax}
          value={typed}
          onChange={setTyped}
        />
      }
    >
      {data ? (
        <Table
          label="Actors"
          columns={[...COLUMNS.filter(({ header }) => showsHosts || header !== 'Host'), killColumn(rows)]}
          rows={rows}
          rowKey={({ host, address }) => `${host} ${address}`}
          empty={
            data.error ? (
              <ErrorState error={{ message: data.error }} />
            ) : (
              <Empty
                icon="search"
                title="No actor matches"
                action={<Button onClick={() => setTyped('')}>Clear the search</Button>}
              />
            )
          }
        />
      ) : error ? (
        <ErrorState error={error} />
      ) : (
        <Loading />
      )}
      {itemsOf(data, 'list')[0]?.hasMore && (
        <p className="actors-more muted small">Showing the first {LIMIT}. Search to find others.</p>
      )}
    </Card>
  );
}

function State({ actor: { address, isDown } }: { actor: ActorRow }): ReactElement {
  if (!isDown) return <Status tone="ok">Running</Status>;
  return isAgent(address) ? <Status tone="warning">No response</Status> : <Status tone="neutral">Idle</Status>;
}

function killBlocker({ address, kind, isDown }: ActorRow): string | undefined {
  // The actor of an object runs only while it has a message, and a kill also discards its state in memory.
  if (!isDown || kind === 'resource') return undefined;
  return isAgent(address)
    ? 'This agent is not running, or cannot be reached.'
    : 'This actor is not running. Its next message starts it.';
}

function Address({ actor: { address, shard, lastError } }: { actor: ActorRow }): ReactElement {
  return (
    <div className="actors-address" title={`Shard ${shard}`}>
      <Text>{address}</Text>
      {lastError && lastError !== 'killed by an operator' && (
        <div className="muted small">
          <Text>{`Last error: ${lastError.slice(0, 200)}`}</Text>
        </div>
      )}
    </div>
  );
}

const Count = ({ value }: { value: number }): ReactElement => (
  <span className={value === 0 ? 'muted' : undefined}>{value.toLocaleString('en')}</span>
);
