/** The OpenAPI operations of subresources, and the read and write operations that they share with objects. */
import type { Subresource } from '../../kinds/kind.js';
import type { Table } from './document-schemas.js';
import {
  anyType,
  meta,
  type Method,
  objectTypes,
  type Operation,
  operationId,
  type ServedKind,
  tagOf,
} from './operation.js';

export const writeParameters: readonly string[] = ['dryRun', 'fieldManager', 'fieldValidation', 'pretty'];
const patchParameters = ['dryRun', 'fieldManager-patch', 'fieldValidation', 'force-patch', 'pretty'];
const patchTypes: readonly string[] = [
  'application/json-patch+json',
  'application/merge-patch+json',
  'application/strategic-merge-patch+json',
  'application/apply-patch+yaml',
];

/** The target of an operation: `what` goes into its id, and `of` into its description. */
interface Target {
  readonly what: string;
  readonly of: string;
  readonly gvk?: Operation['gvk'];
  readonly schema?: string;
}

export function readAndWrite(kind: ServedKind, verbs: readonly string[], target: Target): Operation[] {
  const { what, of, schema = kind.schema, gvk = gvkOf(kind) } = target;
  const common = { tag: tagOf(kind.group, kind.version), gvk, produces: objectTypes, answer: schema };
  const operations: Operation[] = [];
  if (verbs.includes('get'))
    operations.push({
      ...common,
      method: 'get',
      action: 'get',
      id: operationId('read', kind, what),
      description: `read ${of}`,
      parameters: ['pretty'],
      consumes: anyType,
    });
  if (verbs.includes('update'))
    operations.push({
      ...common,
      method: 'put',
      action: 'put',
      id: operationId('replace', kind, what),
      description: `replace ${of}`,
      parameters: writeParameters,
      consumes: anyType,
      body: schema,
      statuses: [201],
    });
  if (verbs.includes('patch'))
    operations.push({
      ...common,
      method: 'patch',
      action: 'patch',
      id: operationId('patch', kind, what),
      description: `partially update ${of}`,
      parameters: patchParameters,
      consumes: patchTypes,
      body: `${meta}.Patch`,
      statuses: [201],
    });
  return operations;
}

const gvkOf = ({ group, version, kind }: ServedKind) => ({ group, version, kind });

interface Under {
  /** The path relative to the object. */
  readonly under: string;
  readonly operations: readonly Operation[];
}

export function subresourceOperations(kind: ServedKind, subresource: Subresource, table: Table): Under[] {
  const { name, verbs, ...own } = subresource;
  const gvk = { group: own.group ?? kind.group, version: own.version ?? kind.version, kind: own.kind };
  const what = `${kind.namespaced ? 'Namespaced' : ''}${kind.kind}${name.slice(0, 1).toUpperCase()}${name.slice(1)}`;
  if (name === 'log') return [{ under: name, operations: [logOperation(kind, what)] }];
  const schema = schemaOf(gvk, table);
  if (!schema) return connections(kind, { name, verbs, gvk, what });
  const operations = readAndWrite(kind, verbs, { what, of: `${name} of the specified ${kind.kind}`, gvk, schema });
  if (verbs.includes('create'))
    operations.push({
      method: 'post',
      action: 'post',
      id: operationId('create', kind, what),
      tag: tagOf(kind.group, kind.version),
      gvk,
      description: `create ${name} of a ${kind.kind}`,
      parameters: writeParameters,
      consumes: anyType,
      produces: objectTypes,
      body: schema,
      answer: schema,
      statuses: [201, 202],
    });
  return [{ under: name, operations }];
}

function schemaOf({ group, version, kind }: NonNullable<Operation['gvk']>, table: Table): string | undefined {
  return Object.keys(table).find((name) => {
    const { gvk } = table[name]!;
    return gvk && gvk.kind === kind && gvk.group === group && gvk.version === version;
  });
}

function logOperation(kind: ServedKind, what: string): Operation {
  const own =
    'container follow insecureSkipTLSVerifyBackend limitBytes previous sinceSeconds stream tailLines timestamps';
  return {
    method: 'get',
    action: 'get',
    id: operationId('read', kind, what),
    tag: tagOf(kind.group, kind.version),
    gvk: gvkOf(kind),
    description: `read log of the specified ${kind.kind}`,
    parameters: [...own.split(' ').map((name) => `${name}-log`), 'pretty'],
    consumes: anyType,
    produces: ['text/plain', ...objectTypes],
  };
}

const connectParameters: Readonly<Record<string, readonly string[]>> = {
  attach: ['container-attach', 'stderr-attach', 'stdin-attach', 'stdout-attach', 'tty-attach'],
  exec: ['command-exec', 'container-exec', 'stderr-exec', 'stdin-exec', 'stdout-exec', 'tty-exec'],
  portforward: ['ports-portforward'],
  proxy: ['path-proxy'],
};
const streamMethods: readonly Method[] = ['get', 'post'];
const proxyMethods: readonly Method[] = ['delete', 'get', 'head', 'options', 'patch', 'post', 'put'];

interface Connection {
  readonly name: string;
  readonly verbs: readonly string[];
  readonly gvk: Operation['gvk'];
  readonly what: string;
}

/** The `connect` operations of streaming and proxy subresources. */
function connections(kind: ServedKind, { name, gvk, what }: Connection): Under[] {
  const isProxy = name === 'proxy';
  const operationsFor = (suffix: string) =>
    (isProxy ? proxyMethods : streamMethods).map((method): Operation => {
      const methodName = method.slice(0, 1).toUpperCase() + method.slice(1);
      return {
        method,
        action: 'connect',
        id: operationId('connect', kind, methodName + what + suffix),
        tag: tagOf(kind.group, kind.version),
        gvk,
        description: `connect ${method.toUpperCase()} requests to ${name} of ${kind.kind}`,
        parameters: connectParameters[name] ?? [],
        consumes: anyType,
        produces: anyType,
      };
    });
  return [
    { under: name, operations: operationsFor('') },
    ...(isProxy ? [{ under: `${name}/{path}`, operations: operationsFor('WithPath') }] : []),
  ];
}
