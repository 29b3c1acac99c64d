/** Endpoints change far more often than rules. If only endpoints changed, the other generated files are reused. */
import type { BackendPool } from '../../../networking/proxy/backend-pool.js';
import type { RoutingTable } from '../../../networking/proxy/routing-table.js';
import type { ProxyNodeContext } from './compile-table.js';
import { serversOf } from './pool-servers.js';
import type { ProxyFiles } from './proxy-files.js';
import { isSafePool } from './sanitize-table.js';

/** A routing table with the files compiled from it. */
export interface CompiledTable {
  readonly table: RoutingTable;
  readonly context: ProxyNodeContext;
  readonly files: ProxyFiles;
}

/** Returns undefined if more than endpoints changed. Listeners and certificates are compared by identity. */
export function withUpdatedEndpoints(
  compiled: CompiledTable,
  table: RoutingTable,
  context: ProxyNodeContext,
): CompiledTable | undefined {
  const { table: before, files } = compiled;
  if (before.listeners !== table.listeners || before.certificates !== table.certificates) return undefined;
  if (textOf(compiled.context) !== textOf(context)) return undefined;
  const ids = Object.keys(table.pools);
  if (ids.length !== Object.keys(before.pools).length) return undefined;
  const changed = new Map<string, BackendPool>();
  for (const id of ids) {
    const [previous, next] = [before.pools[id], table.pools[id]!];
    if (previous === next) continue;
    if (!previous || !differsOnlyInEndpoints(previous, next) || !isSafePool([id, previous]) || !isSafePool([id, next]))
      return undefined;
    changed.set(id, next);
  }
  const backends = Array.from(files.backends, ([name, backend]) => {
    const pool = backend.pool === undefined ? undefined : changed.get(backend.pool);
    return [name, pool ? { ...backend, servers: serversOf(backend.pool!, pool) } : backend] as const;
  });
  return { table, context, files: { ...files, backends: new Map(backends) } };
}

const textOf = (nodeContext: ProxyNodeContext): string =>
  JSON.stringify({ ...nodeContext, taken: [...(nodeContext.taken ?? [])] });

const differsOnlyInEndpoints = (previous: BackendPool, next: BackendPool): boolean =>
  JSON.stringify({ ...previous, ends: [] }) === JSON.stringify({ ...next, ends: [] });
