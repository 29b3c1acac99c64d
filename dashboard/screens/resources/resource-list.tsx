/** The filters and the table of one kind. Filters and order are in the URL. */
import { type ReactElement, useEffect, useRef, useState } from 'react';
import type { StatusCount } from '../../../schemas/windows/window.js';
import type { Kind } from '../../data/use-discovery.js';
import { useHasMemberPods } from '../../data/use-user-namespaces.js';
import { setNamespaces } from '../../shell/namespaces.js';
import { setQueryParams, useQueryParam } from '../../shell/url-state.js';
import { Button } from '../../ui/button.js';
import { Checkbox, SearchInput } from '../../ui/inputs.js';
import { Toolbar } from '../../ui/page.js';
import { Empty, ErrorState, Forbidden, Loading } from '../../ui/states.js';
import { StatusIcon } from '../../ui/status.js';
import { Text } from '../../ui/text.js';
import { titleOf } from './kind-picker.js';
import { parseFilter } from './parse-filter.js';
import { ResourceTable } from './resource-table.js';
import { toneOf } from './use-columns.js';
import { useRows } from './use-rows.js';

const TYPING_MS = 100;

export function ResourceList({ kind, namespaces }: { kind: Kind; namespaces: readonly string[] }): ReactElement {
  const [filter, setFilter] = useQueryParam('filter');
  const [status, setStatus] = useQueryParam('status');
  const [order, setOrder] = useQueryParam('sort', kind.kind === 'Event' && !kind.group ? 'Last Seen' : '');
  const [wide, setWide] = useQueryParam('wide');
  const sort = { id: order.replace(/^-/, ''), isDescending: order.startsWith('-') };
  const selection = { namespaces, ...parseFilter(filter), status: status ? [status] : [] };
  const rows = useRows({ resource: kind, ...selection, sortBy: sort.id, descending: sort.isDescending });
  const { data, error } = rows;
  const lacksMemberPods = useHasMemberPods(namespaces) && kind.type === 'pods';
  const counts = useRef<readonly StatusCount[]>([]);
  if (data?.counts || error) counts.current = data?.counts ?? [];
  // A link may name a column that the kind does not have.
  const cleared = { filter: '', status: '', ...(error?.code === 400 && { sort: '' }) };
  const clear = <Button onClick={() => setQueryParams(cleared)}>Clear the filter</Button>;

  const renderContent = (): ReactElement => {
    if (error?.code === 403)
      return (
        <Forbidden verb="list and watch" resource={kind.type} namespaces={kind.namespaced ? namespaces : undefined} />
      );
    if (error?.code === 400)
      return (
        <Empty icon="filter" title="The filter is not valid" action={clear}>
          <Text>{error.message}</Text>
        </Empty>
      );
    if (!data) return error ? <ErrorState error={error} /> : <Loading />;
    if (data.total === 0 && rows.isLoading) return <Loading />;
    if (data.total === 0 && lacksMemberPods && !filter && !status)
      return <Empty title="No Pods at the hub">Pods in members are not listed. Use kubectl get pods.</Empty>;
    if (data.total === 0 && (filter || status))
      return <Empty icon="filter" title={`No ${titleOf(kind)} match the filter`} action={clear} />;
    if (data.total === 0) {
      const widen = namespaces.length > 0 && <Button onClick={() => setNamespaces([])}>Show all namespaces</Button>;
      return (
        <Empty
          title={`No ${titleOf(kind)}${namespaces.length > 0 ? ` in ${namespaces.join(', ')}` : ''}`}
          action={widen}
        />
      );
    }
    return (
      <ResourceTable
        kind={kind}
        rows={rows}
        window={data}
        selectionId={JSON.stringify(selection)}
        isWide={wide !== ''}
        sort={sort}
        onSort={({ id, isDescending }) => setOrder(`${isDescending ? '-' : ''}${id}`)}
      />
    );
  };

  return (
    <>
      <Toolbar>
        <FilterInput label={`Filter ${titleOf(kind)}`} value={filter} onChange={setFilter} />
        <StatusChips counts={counts.current} value={status} onChange={setStatus} />
        <span className="spacer" />
        {data?.columns.some(({ priority }) => priority > 0) && (
          <Checkbox label="Wide" value={wide !== ''} onChange={(isWide) => setWide(isWide ? '1' : '')} />
        )}
      </Toolbar>
      <div className="card resources-card">{renderContent()}</div>
    </>
  );
}

interface FilterProps {
  readonly value: string;
  readonly onChange: (value: string) => void;
}

function FilterInput({ label, value, onChange }: FilterProps & { label: string }): ReactElement {
  const [typed, setTyped] = useState<string>();
  useEffect(() => {
    if (typed === undefined) return undefined;
    const timer = setTimeout(() => {
      onChange(typed);
      setTyped(undefined);
    }, TYPING_MS);
    return () => clearTimeout(timer);
  }, [typed, onChange]);
  return (
    <SearchInput
      label={label}
      placeholder="Filter by text or app=web"
      value={typed ?? value}
      onChange={setTyped}
      onKeyDown={(event) => {
        if (event.key !== 'Enter' && event.key !== 'ArrowDown') return;
        event.preventDefault();
        document.querySelector<HTMLElement>('.resources-card [role=grid]')?.focus();
      }}
    />
  );
}

function StatusChips({ counts, value, onChange }: FilterProps & { counts: readonly StatusCount[] }): ReactElement {
  const chips = counts.filter(({ status }) => status !== '');
  if (value && !chips.some(({ status }) => status === value))
    chips.push({ status: value, health: 'neutral', count: 0 });
  return (
    <div className="resources-chips" role="group" aria-label="Filter by status">
      {chips.map(({ status, health, count }) => (
        <Button
          key={status}
          size="small"
          variant="ghost"
          aria-pressed={status === value}
          onClick={() => onChange(status === value ? '' : status)}
        >
          <StatusIcon tone={toneOf(health)} />
          <Text>{status}</Text> <span className="muted numeric">{count.toLocaleString('en')}</span>
        </Button>
      ))}
    </div>
  );
}
