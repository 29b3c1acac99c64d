/** GET /troupe/v1/window, which needs the permissions of a list, and with `watch=true` also those of a watch. */
import { sleep } from '../../../runtime/process/clock.js';
import { customResourceDefinition } from '../../../schemas/custom/custom-resource-definition.js';
import { BadRequestError, StatusError } from '../../../schemas/errors.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import type { QueryScope, Window } from '../../../schemas/windows/window.js';
import type { ApiResponse } from '../../../gateway/api-request.js';
import type { QueryCall } from '../../../gateway/node-queries/query-call.js';
import type { GatewayDependencies } from '../../../gateway/resource-call.js';
import { Versions } from '../../../gateway/versions/versions.js';
import { authorizeScope } from './list-scope.js';
import { type LiveValue, serveLive } from './live-response.js';
import type { RowView } from './row-view.js';
import { type RowSource, rowViewsOf } from './row-views.js';
import { type OrderedObjects, WindowLines } from './window-lines.js';
import { windowOptionsOf } from './window-options.js';

/** If reading the objects takes longer, a stream starts with its rows and sends the counts later. */
const PREVIEW_AFTER_MS = 200;

const versionsByGateway = new WeakMap<GatewayDependencies, Versions>();

export async function readWindow(call: QueryCall): Promise<ApiResponse> {
  const { deps, attributes } = call;
  const { group, version, resource } = attributes;
  const defined = deps.catalog.byResource(group, version, resource);
  const listed = deps.catalog.groupVersions.find((served) => served.group === group && served.version === version);
  const definition = defined ?? listed?.kinds.find(({ plural }) => plural === resource);
  return serveLive(call, {
    authorize: (current) => authorizeScope(current, definition?.namespaced ?? true),
    async prepare(scope) {
      if (resource === '') throw new BadRequestError('resource is required, as in resource=deployments&group=apps');
      if (definition?.stored) return (defined ? prepareWindow : prepareEmptyWindow)(call, definition, scope);
      const name = JSON.stringify([resource, version, group].filter((part) => part !== '').join('.'));
      throw new StatusError(404, 'NotFound', `the server does not store a resource ${name}`);
    },
  });
}

/** For a bundled type whose CRD is installed on first use. Merely looking at it does not count as use. */
async function prepareEmptyWindow(call: QueryCall, definition: KindDefinition, scope: QueryScope): Promise<LiveValue> {
  const { catalog, caches, clock } = call.deps;
  const { offset } = windowOptionsOf(definition, call.query);
  const { columns } = definition;
  const lines: Window[] = [
    { kind: 'Window', nowMs: clock.now(), columns, scope, offset, total: 0, counts: [], rows: [] },
  ];
  return {
    caches: [await caches.of(customResourceDefinition.type)],
    open: () => async () => lines.pop(),
    onOutdated(end) {
      const check = () => {
        if (catalog.byResource(definition.group, definition.version, definition.plural)) end();
      };
      check();
      return catalog.onChange(check);
    },
  };
}

/** Throws ServiceUnavailableError. */
export async function loadRowSource(deps: GatewayDependencies, definition: KindDefinition): Promise<RowSource> {
  const versions = versionsByGateway.get(deps) ?? new Versions(deps);
  versionsByGateway.set(deps, versions);
  const cache = (await versions.convertedCache(definition)) ?? (await deps.caches.forList(definition.type));
  await cache.fresh();
  return { definition, cache };
}

async function prepareWindow(call: QueryCall, definition: KindDefinition, scope: QueryScope): Promise<LiveValue> {
  const { deps, query } = call;
  const options = windowOptionsOf(definition, query);
  // The page follows the window, so the rows of bundled CRDs may arrive later.
  if (definition.type === customResourceDefinition.type && options.limit > 0)
    void deps.offered?.ensureStored(() => true);
  const source = await loadRowSource(deps, definition);
  const readFirst = (view: RowView, onChange: () => void): Promise<OrderedObjects> => {
    const content = view.refresh();
    if (view.isBuilt || !query.boolean('watch')) return content;
    content.then(onChange, onChange);
    const preview = Promise.all([view.preview, sleep(deps.clock, PREVIEW_AFTER_MS)]);
    return Promise.race([content, preview.then(([rows]) => ({ rows }))]);
  };
  const open: LiveValue['open'] = (onChange, closed) => {
    const reader = { user: call.attributes.user.name, onChange, closed };
    const view = rowViewsOf(deps).open(source, { ...options.view, namespaces: scope.namespaces }, reader);
    const lines = new WindowLines(view.index, options);
    let hasStarted = false;
    return async () => {
      if (hasStarted) return lines.changeFor(await view.refresh());
      hasStarted = true;
      const { total, counts, rows } = lines.changeFor(await readFirst(view, onChange))!;
      const [nowMs, { columns }, { offset }] = [deps.clock.now(), definition, options];
      return { kind: 'Window', nowMs, columns, scope, offset, total, counts, rows } satisfies Window;
    };
  };
  return { caches: [source.cache], open };
}
