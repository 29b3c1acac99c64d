/** The OpenAPI paths of a kind: its collection, objects, subresources and deprecated watch paths. */
import { RETURNS_DELETED_OBJECT } from '../../meta/delete-responses.js';
import type { Table } from './document-schemas.js';
import {
  anyType,
  meta,
  objectTypes,
  type Operation,
  operationId,
  type PathItem,
  rootOf,
  type ServedKind,
  tagOf,
} from './operation.js';
import { readAndWrite, subresourceOperations, writeParameters } from './subresource-operations.js';

const listParameters = [
  'allowWatchBookmarks',
  'continue',
  'fieldSelector',
  'labelSelector',
  'limit',
  'pretty',
  'resourceVersion',
  'resourceVersionMatch',
  'sendInitialEvents',
  'shardSelector',
  'timeoutSeconds',
  'watch',
];
const deleteParameters = [
  'dryRun',
  'gracePeriodSeconds',
  'ignoreStoreReadErrorWithClusterBreakingPotential',
  'orphanDependents',
  'pretty',
  'propagationPolicy',
];
const watchTypes = [...objectTypes, 'application/json;stream=watch'];

export function pathsOf(kind: ServedKind, table: Table): PathItem[] {
  const root = rootOf(kind);
  const scope = kind.namespaced ? '/namespaces/{namespace}' : '';
  const collection = `${root}${scope}/${kind.plural}`;
  const supports = (verb: string) => kind.verbs.includes(verb);
  const isListedWhole = kind.namespaced && supports('list');
  const paths: PathItem[] = [
    { path: collection, operations: collectionOperations(kind) },
    { path: `${root}/${kind.plural}`, operations: isListedWhole ? [listOperation(kind, 'ForAllNamespaces')] : [] },
    { path: `${collection}/{name}`, operations: objectOperations(kind) },
    ...kind.subresources.flatMap((subresource) =>
      subresourceOperations(kind, subresource, table).map(({ under, operations }) => ({
        path: `${collection}/{name}/${under}`,
        operations,
      })),
    ),
    ...(supports('watch') && !kind.custom ? watchPaths(kind, scope) : []),
  ];
  return paths.filter(({ operations }) => operations.length > 0);
}

const scoped = (kind: ServedKind) => (kind.namespaced ? `Namespaced${kind.kind}` : kind.kind);

const commonOf = (kind: ServedKind) => ({
  tag: tagOf(kind.group, kind.version),
  gvk: { group: kind.group, version: kind.version, kind: kind.kind },
  consumes: anyType,
});

function listOperation(kind: ServedKind, suffix = ''): Operation {
  const isWatched = kind.verbs.includes('watch');
  return {
    ...commonOf(kind),
    method: 'get',
    action: 'list',
    id: operationId('list', kind, suffix ? kind.kind + suffix : scoped(kind)),
    description: `list ${isWatched ? 'or watch ' : ''}objects of kind ${kind.kind}`,
    parameters: listParameters,
    produces: watchTypes,
    answer: kind.schema.slice(0, kind.schema.lastIndexOf('.') + 1) + kind.listKind,
  };
}

function collectionOperations(kind: ServedKind): Operation[] {
  const supports = (verb: string) => kind.verbs.includes(verb);
  const operations: Operation[] = supports('list') ? [listOperation(kind)] : [];
  const common = { ...commonOf(kind), produces: objectTypes };
  if (supports('create'))
    operations.push({
      ...common,
      method: 'post',
      action: 'post',
      id: operationId('create', kind, scoped(kind)),
      description: `create ${article(kind.kind)} ${kind.kind}`,
      parameters: writeParameters,
      body: kind.schema,
      answer: kind.schema,
      statuses: [201, 202],
    });
  if (supports('deletecollection'))
    operations.push({
      ...common,
      method: 'delete',
      action: 'deletecollection',
      id: operationId('delete', kind, `Collection${scoped(kind)}`),
      description: `delete collection of ${kind.kind}`,
      parameters: [...new Set([...listParameters, ...deleteParameters])].filter((name) => !/watch/i.test(name)),
      body: `${meta}.DeleteOptions`,
      answer: `${meta}.Status`,
    });
  return operations;
}

const article = (noun: string) => (/^[AEIOU]/.test(noun) ? 'an' : 'a');

function objectOperations(kind: ServedKind): Operation[] {
  const operations = readAndWrite(kind, kind.verbs, { what: scoped(kind), of: `the specified ${kind.kind}` });
  if (!kind.verbs.includes('delete')) return operations;
  const answer = RETURNS_DELETED_OBJECT.has(kind.type) ? kind.schema : `${meta}.Status`;
  return [
    ...operations,
    {
      ...commonOf(kind),
      method: 'delete',
      action: 'delete',
      id: operationId('delete', kind, scoped(kind)),
      description: `delete ${article(kind.kind)} ${kind.kind}`,
      parameters: deleteParameters,
      produces: objectTypes,
      body: `${meta}.DeleteOptions`,
      answer,
      statuses: [202],
    },
  ];
}

/** Clients use `?watch=true` instead, but generated clients have methods for these paths too. */
function watchPaths(kind: ServedKind, scope: string): PathItem[] {
  const root = `${rootOf(kind)}/watch`;
  const lists = `watch individual changes to a list of ${kind.kind}. deprecated: use the 'watch' parameter of a list`;
  const list = watchOperation(kind, 'watchlist', `${scoped(kind)}List`, lists);
  const watchAllNamespaces = watchOperation(kind, 'watchlist', `${kind.kind}ListForAllNamespaces`, lists);
  const watchOne = watchOperation(
    kind,
    'watch',
    scoped(kind),
    `watch changes to an object of kind ${kind.kind}. deprecated: use the 'watch' parameter of a list with a 'fieldSelector'`,
  );
  return [
    { path: `${root}${scope}/${kind.plural}`, operations: [list] },
    { path: `${root}${scope}/${kind.plural}/{name}`, operations: [watchOne] },
    ...(kind.namespaced ? [{ path: `${root}/${kind.plural}`, operations: [watchAllNamespaces] }] : []),
  ];
}

function watchOperation(kind: ServedKind, action: string, what: string, description: string): Operation {
  return {
    ...commonOf(kind),
    method: 'get',
    action,
    id: operationId('watch', kind, what),
    description,
    parameters: listParameters,
    produces: watchTypes,
    answer: `${meta}.WatchEvent`,
  };
}
