/** Reads a server-side Table in pages. */
import type { Call, ClusterClient } from '../../../client/cluster-client.js';
import { listInPages } from '../../../client/list-in-pages.js';
import { PAGE_ITEMS, type Page } from '../../../client/transport/read-pages.js';
import { type Table, tableType } from '../../../server/process/table.js';
import { objectsOf, type RowObject } from './table-transport.js';

/** `where` is a collection or one object. */
export async function readTable(client: ClusterClient, where: string, selectors: Call['query']): Promise<Table> {
  let last: Table | undefined;
  const readPage = async (token: string | undefined): Promise<Page<RowObject>> => {
    const query = { ...selectors, limit: String(PAGE_ITEMS), continue: token };
    last = await client.json<Table>('GET', where, { query, accept: tableType });
    return { metadata: last.metadata, items: objectsOf(last) };
  };
  const rows = await Array.fromAsync(listInPages(readPage), ({ row }) => row);
  return { ...last!, rows };
}
