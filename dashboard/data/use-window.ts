/** Rows of a table that the server filters, sorts and counts. The cost for the tab does not depend on the total. */
import { humanDuration } from '../../schemas/meta/human-duration.js';
import {
  applyWindowChange,
  type Window,
  WINDOW_PATH,
  type WindowCell,
  type WindowChange,
} from '../../schemas/windows/window.js';
import { request, withQuery } from '../api/request.js';
import { type Live, usePreviousWhileLoading } from './live.js';
import { type Resource, typeOf } from './resource.js';
import { useStream } from './use-stream.js';

export interface WindowQuery {
  readonly resource: Resource;
  /** Empty for all that the user may list, and for cluster-scoped resources. */
  readonly namespaces?: readonly string[];
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /** Words that must all occur in the namespace, the name, the status or a cell. */
  readonly search?: string;
  /** Rows must have one of these. */
  readonly status?: readonly string[];
  /** Keeps only the objects with these UIDs, at most 200. An empty list has no effect. */
  readonly uids?: readonly string[];
  /** A column's name, or `Health` for the most severe first. The default order is by namespace and name. */
  readonly sortBy?: string;
  readonly descending?: boolean;
  readonly offset?: number;
  /** At most 200, and 100 by default. With 0, the window has only the total and the counts. */
  readonly limit?: number;
}

export const scopeParameters = (names: readonly string[] = []): Record<string, string | undefined> =>
  names.length > 1 ? { namespaces: names.join(',') } : { namespace: names[0] };

let serverAheadMs = 0;

/** The server's time, as of the latest window. */
export const serverNow = (): number => Date.now() + serverAheadMs;

function reduce(window: Window | undefined, line: Window | WindowChange): Window {
  if (line.kind === 'WindowChange') return applyWindowChange(window!, line);
  serverAheadMs = line.nowMs - Date.now();
  return line;
}

function pathOf(query: WindowQuery, watch?: true): string {
  const {
    resource: { group, version, plural },
    namespaces,
    descending,
    uids,
    ...rest
  } = query;
  const order = descending ? 'descending' : undefined;
  const scope = scopeParameters(namespaces);
  return withQuery(WINDOW_PATH, {
    group,
    version,
    resource: plural,
    ...scope,
    ...rest,
    uids: uids?.join(','),
    order,
    watch,
  });
}

/** Reads a window once. Throws ApiError. */
export const readWindow = (query: WindowQuery): Promise<Window> => request(pathOf(query));

/** While a changed query of the same resource is loading, `data` is the previous window. */
export function useWindow(query: WindowQuery | undefined): Live<Window> {
  return usePreviousWhileLoading(useStream(query && pathOf(query, true), reduce), query ? typeOf(query.resource) : '');
}

export function cellText(cell: WindowCell | undefined, nowMs = serverNow()): string {
  if (cell === null || cell === undefined) return '';
  if (typeof cell !== 'object') return String(cell);
  return `${cell.before ?? ''}${humanDuration(Math.max(0, nowMs - cell.sinceMs))}${cell.after ?? ''}`;
}
