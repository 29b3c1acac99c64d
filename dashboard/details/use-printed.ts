import type { Health } from '../../schemas/windows/row-health.js';
import { pathOf, type Target } from '../actions/target.js';
import { request } from '../api/request.js';
import { useLive, usePreviousWhileLoading } from '../data/live.js';
import { poll } from '../data/use-json.js';
import type { Tone } from '../ui/status.js';

interface PrintedTable {
  readonly columnDefinitions?: readonly { readonly name: string }[];
  readonly rows?: readonly { readonly cells: readonly unknown[] }[];
}

const TABLE = 'application/json;as=Table;v=v1;g=meta.k8s.io';

export const toneOf = (health: Health): Tone => (health === 'progressing' ? 'progress' : health);

/** The object's columns in `kubectl get -o wide`, by name. They summarize any kind, also a custom one. */
export function usePrinted(target: Target): ReadonlyMap<string, string> | undefined {
  const path = `${pathOf(target)}?includeObject=None`;
  const live = useLive<Map<string, string>>(`printed ${path} ${target.object.metadata.resourceVersion}`, (publisher) =>
    poll(publisher, async () => {
      const { columnDefinitions = [], rows } = await request<PrintedTable>(path, {
        accept: TABLE,
        signal: publisher.signal,
      });
      const textOf = (cell: unknown): string =>
        typeof cell === 'string' ? cell : cell === null || cell === undefined ? '' : JSON.stringify(cell);
      return new Map(columnDefinitions.map(({ name }, index) => [name, textOf(rows?.[0]?.cells[index])]));
    }),
  );
  return usePreviousWhileLoading(live, path).data;
}
