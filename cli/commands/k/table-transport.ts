/** Lets the informer follow a server-side Table: each row appears as an object with the field `row`. */
import type { ApiRequests } from '../../../client/transport/api-requests.js';
import type { ApiCall, ApiTransport, WatchEvent } from '../../../client/transport/api-transport.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { type Table, tableType } from '../../../server/process/table.js';

const objectsOf = ({ rows }: Table): KubeObject[] =>
  (rows ?? []).map((row) => ({ ...(row.object as KubeObject), row }));

/** `onColumns` is called for each list. */
export const tableTransport = (
  requests: ApiRequests,
  onColumns: (columns: Table['columnDefinitions']) => void,
): ApiTransport => ({
  async json<T>(method: string, path: string, call?: ApiCall): Promise<T> {
    const table = await requests.json<Table>(method, path, { ...call, accept: tableType });
    onColumns(table.columnDefinitions);
    return { metadata: table.metadata, items: objectsOf(table) } as T;
  },
  watch(path, onEvent, signal) {
    const unpack = ({ type, object }: WatchEvent): void => {
      if (type === 'ERROR' || type === 'BOOKMARK') return onEvent({ type, object });
      for (const row of objectsOf(object as unknown as Table)) onEvent({ type, object: row });
    };
    return requests.watch(path, unpack, signal, tableType);
  },
});
