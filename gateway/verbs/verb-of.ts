/** Maps a request to its verb name, which authorization uses, and to the verb's handler. */
import { servedSubresources } from '../discovery/own-subresources.js';
import { asTakeover, hiddenFromHelm, mayTakeOver } from '../offered/takeover.js';
import { MethodNotAllowedError, UnknownPathError } from '../http-errors.js';
import { NotFoundError } from '../../schemas/errors.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { ResourcePath } from '../resource-path.js';
import type { Query } from '../query.js';
import type { UpgradeVerb, Verb } from '../resource-call.js';
import { watch } from '../watch/watch.js';
import type { WriteTarget } from '../../schemas/messages/resource.js';
import { type VerbName, verbName } from '../access/verb-name.js';
import { changesAccess, inEffect } from './access-change.js';
import { bind, bindNamed } from './binding.js';
import { getComponentStatus, listComponentStatuses } from './component-status.js';
import { create } from './create.js';
import { deleteCollection } from './delete-collection.js';
import { deleteOne } from './delete.js';
import { evict } from './eviction.js';
import { get } from './get.js';
import { list } from './list.js';
import { patch, patchAs } from './patch.js';
import { explainPlacement } from './placement.js';
import { podLog, podUpgrade, upgradeRequired } from './pod-streams.js';
import { proxyRequest, proxyUpgrade } from './proxy.js';
import { nodeMetricsVerbs, podMetricsVerbs } from './resource-metrics.js';
import { reviewVerb } from './reviews.js';
import { getScale, patchScale, updateScale } from './scale.js';
import { requestToken } from './token-request.js';
import { update, updateAs } from './update.js';

export interface Action {
  readonly name: VerbName;
  readonly run: Verb;
  /** The handler for Upgrade requests. */
  readonly upgrade?: UpgradeVerb | undefined;
}

const MAIN: Readonly<Record<VerbName, Action>> = {
  get: { name: 'get', run: get },
  list: { name: 'list', run: list },
  watch: {
    name: 'watch',
    run: watch,
    async upgrade(call, socket, head) {
      const { watchOverWebSocket } = await import('../watch/web-socket-watch.js');
      return watchOverWebSocket(call, socket, head);
    },
  },
  create: { name: 'create', run: create },
  update: { name: 'update', run: update },
  patch: { name: 'patch', run: patch },
  delete: { name: 'delete', run: deleteOne },
  deletecollection: { name: 'deletecollection', run: deleteCollection },
};

const written = (target: WriteTarget): Readonly<Record<string, Verb>> => ({
  get,
  update: (call) => updateAs(call, target),
  patch: (call) => patchAs(call, target),
});

const STREAM = { get: upgradeRequired, create: upgradeRequired };

const SUBRESOURCES: Readonly<Record<string, Readonly<Record<string, Verb>>>> = {
  status: written('status'),
  finalize: written('finalize'),
  ephemeralcontainers: written('ephemeralcontainers'),
  resize: written('resize'),
  approval: written('approval'),
  scale: { get: getScale, update: updateScale, patch: patchScale },
  eviction: { create: evict },
  binding: { create: bind },
  token: { create: requestToken },
  log: { get: podLog },
  placement: { get: explainPlacement },
  network: { get: async (call) => (await import('./node-status.js')).readNodeNetwork(call) },
  edge: { get: async (call) => (await import('./node-status.js')).readNodeEdge(call) },
  report: { get: async (call) => (await import('./site-report.js')).reportSite(call) },
  exec: STREAM,
  attach: STREAM,
  portforward: STREAM,
  proxy: { get: proxyRequest, create: proxyRequest, update: proxyRequest, patch: proxyRequest, delete: proxyRequest },
};

const UPGRADES: Readonly<Record<string, UpgradeVerb>> = {
  log: podUpgrade('log'),
  exec: podUpgrade('exec'),
  attach: podUpgrade('attach'),
  portforward: podUpgrade('portforward'),
  proxy: proxyUpgrade,
};

/** The verbs of resources that are never stored, keyed by resource type. Reviews are in reviews.ts. */
const UNSTORED: Readonly<Record<string, Partial<Record<VerbName, Verb>>>> = {
  bindings: { create: bindNamed },
  componentstatuses: { get: getComponentStatus, list: listComponentStatuses },
  'nodes.metrics.k8s.io': nodeMetricsVerbs,
  'pods.metrics.k8s.io': podMetricsVerbs,
};

/** The verbs that differ for the Gateway API's CRDs. Create learns the name only from its body. */
const TAKEOVER: Partial<Record<VerbName, Action>> = {
  get: { name: 'get', run: hiddenFromHelm(get) },
  update: { name: 'update', run: asTakeover(update) },
  patch: { name: 'patch', run: asTakeover(patch) },
};

function subresourceAction(definition: KindDefinition, name: VerbName, path: ResourcePath): Action {
  const subresource = servedSubresources(definition).find((candidate) => candidate.name === path.subresource);
  if (!subresource && definition.custom)
    throw new NotFoundError({ group: definition.group, resource: definition.plural, name: path.name ?? '' });
  if (!subresource || (path.rest && subresource.name !== 'proxy')) throw new UnknownPathError();
  const verbs = SUBRESOURCES[subresource.name];
  const run = verbs && Object.hasOwn(verbs, name) ? verbs[name] : undefined;
  if (!run || !subresource.verbs.includes(name)) throw new MethodNotAllowedError();
  return { name, run, upgrade: Object.hasOwn(UPGRADES, subresource.name) ? UPGRADES[subresource.name] : undefined };
}

/** Whether the request for a namespaced resource has no namespace. Only list and watch may span all namespaces. */
const isPlaceless = (definition: KindDefinition, path: ResourcePath) =>
  definition.namespaced && path.namespace === undefined;

/** Throws UnknownPathError and MethodNotAllowedError. */
export function actionOf(definition: KindDefinition, method: string, path: ResourcePath, query: Query): Action {
  if (!definition.namespaced && path.namespace !== undefined) throw new UnknownPathError();
  const name = verbName(method, path, query);
  if (!name) throw new MethodNotAllowedError();
  if (isPlaceless(definition, path)) {
    if (path.name !== undefined || !definition.verbs.includes('list')) throw new UnknownPathError();
    if (name !== 'list' && name !== 'watch') throw new MethodNotAllowedError();
  }
  if (path.subresource !== undefined) return subresourceAction(definition, name, path);
  if (!definition.verbs.includes(name)) throw new MethodNotAllowedError();
  if (mayTakeOver({ definition }, path.name) && TAKEOVER[name]) return TAKEOVER[name];
  if (definition.stored && changesAccess(definition, name, path)) return { name, run: inEffect(MAIN[name].run, name) };
  if (definition.stored) return MAIN[name];
  const run = UNSTORED[definition.type]?.[name] ?? reviewVerb(definition.kind);
  if (!run) throw new MethodNotAllowedError();
  return { name, run };
}
