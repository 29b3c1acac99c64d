import { type ReactElement, type ReactNode, useState } from 'react';
import type { Live } from '../data/live.js';
import type { ObjectList } from '../data/watched-list.js';
import { useQueryParam } from '../shell/url-state.js';
import { Card } from '../ui/card.js';
import { SearchInput } from '../ui/inputs.js';
import { Pager } from '../ui/pager.js';
import { Empty, ErrorState, Loading } from '../ui/states.js';
import { type Column, Table } from '../ui/table.js';

interface PagedCardProps<Row> {
  /** What the rows are, in the plural. In lower case, it names the filter in the URL. */
  readonly title: string;
  readonly description?: ReactNode;
  readonly list: Pick<Live<ObjectList<Row>>, 'data' | 'error'>;
  readonly columns: readonly Column<Row>[];
  readonly rowKey: (row: Row) => string;
  /** The text in which the filter's words are searched. */
  readonly textOf: (row: Row) => string;
  /** These rows come first. */
  readonly isTroubled: (row: Row) => boolean;
  readonly empty: ReactNode;
}

const PAGE_ROWS = 25;
/** Fewer rows are read at a glance. */
const FILTER_ROWS_MIN = 8;

/** A table of up to thousands of rows, with a filter and pages. */
export function PagedCard<Row>(props: PagedCardProps<Row>): ReactElement {
  const { title, list, columns, rowKey, textOf, isTroubled, empty } = props;
  const label = title.toLowerCase();
  const [filter, setFilter] = useQueryParam(label);
  const [page, setPage] = useState({ filter, offset: 0 });
  const offset = page.filter === filter ? page.offset : 0;
  const [all, words] = [list.data?.items ?? [], filter.toLowerCase().split(/\s+/)];
  const matches = (text: string) => words.every((word) => text.includes(word));
  const rows = all
    .filter((row) => !filter || matches(textOf(row).toLowerCase()))
    .sort((a, b) => Number(isTroubled(b)) - Number(isTroubled(a)));
  const hasFilter = all.length >= FILTER_ROWS_MIN || filter !== '';
  return (
    <Card
      flush
      title={title}
      description={
        list.data?.isTruncated ? `Only the first ${all.length.toLocaleString('en')} are listed.` : props.description
      }
      actions={hasFilter && <SearchInput label={`Filter ${label}`} value={filter} onChange={setFilter} />}
    >
      {!list.data && (list.error ? <ErrorState error={list.error} /> : <Loading />)}
      {list.data && (
        <Table
          label={`List of ${label}`}
          columns={columns}
          rows={rows.slice(offset, offset + PAGE_ROWS)}
          rowKey={rowKey}
          empty={all.length > 0 ? <Empty icon="search" title="Nothing matches" /> : empty}
        />
      )}
      <Pager
        label={label}
        offset={offset}
        size={PAGE_ROWS}
        total={rows.length}
        onChange={(next) => setPage({ filter, offset: next })}
      />
    </Card>
  );
}
