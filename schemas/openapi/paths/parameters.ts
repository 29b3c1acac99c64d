/** The API's path and query parameters, rendered in OpenAPI 2 or 3. */
import { type Dialect, type Json, refTo } from './document-schemas.js';
import { meta } from './operation.js';

type Described = readonly [type: 'string' | 'boolean' | 'integer', description: string];

/** Keyed by name. A suffix after a hyphen distinguishes parameters with the same name. */
const queryParameters: Readonly<Record<string, Described>> = {
  allowWatchBookmarks: [
    'boolean',
    'Also send BOOKMARK events, which report only the current resourceVersion of the watch.',
  ],
  'command-exec': ['string', 'The command and its arguments, one per parameter. It is not run in a shell.'],
  'container-attach': ['string', 'The container to attach to. Optional if the pod has only one.'],
  'container-exec': ['string', 'The container to run the command in. Optional if the pod has only one.'],
  'container-log': ['string', 'The container whose log to return. Optional if the pod has only one.'],
  continue: [
    'string',
    "The token from the previous page's metadata, to get the next page. It expires after a few minutes.",
  ],
  dryRun: ['string', 'If All, process the request without persisting the result.'],
  fieldManager: ['string', 'The name of the field manager that makes the change; at most 128 printable characters.'],
  'fieldManager-patch': ['string', 'The name of the field manager that makes the change. Required for apply patches.'],
  fieldSelector: ['string', 'Return only objects that match this field selector.'],
  fieldValidation: ['string', 'How to handle unknown and duplicate fields: Ignore, Warn or Strict.'],
  'follow-log': ['boolean', 'Keep streaming new log lines.'],
  'force-patch': ['boolean', 'Take over conflicting fields from other managers. Only for apply patches.'],
  gracePeriodSeconds: ['integer', 'The number of seconds that the object has to terminate. 0 deletes it immediately.'],
  ignoreStoreReadErrorWithClusterBreakingPotential: ['boolean', 'Has no effect.'],
  'insecureSkipTLSVerifyBackend-log': ['boolean', 'Has no effect.'],
  labelSelector: ['string', 'Return only objects that match this label selector.'],
  limit: ['integer', 'The maximum number of objects per page. Use metadata.continue to get the next page.'],
  'limitBytes-log': ['integer', 'The maximum number of bytes to return.'],
  orphanDependents: ['boolean', 'Deprecated: use propagationPolicy.'],
  'path-proxy': ['string', 'The path to request through the proxy.'],
  'ports-portforward': ['integer', 'The ports to forward, when using WebSockets.'],
  pretty: ['string', 'If true, indent the response. Responses to curl, wget and browsers are always indented.'],
  'previous-log': ['boolean', 'Return the log of the previous instance of the container.'],
  propagationPolicy: ['string', 'How to delete dependent objects: Orphan, Background or Foreground.'],
  resourceVersion: ['string', 'The resourceVersion that a list must satisfy, or after which a watch starts.'],
  resourceVersionMatch: ['string', 'How resourceVersion applies to a list: Exact or NotOlderThan.'],
  sendInitialEvents: ['boolean', 'Start the watch with an event for each existing object.'],
  shardSelector: ['string', 'Has no effect.'],
  'sinceSeconds-log': ['integer', 'Return only lines from the last this many seconds.'],
  'stderr-attach': ['boolean', "Stream the container's standard error. The default is true."],
  'stderr-exec': ['boolean', "Stream the command's standard error."],
  'stdin-attach': ['boolean', "Connect to the container's standard input."],
  'stdin-exec': ['boolean', "Connect to the command's standard input."],
  'stdout-attach': ['boolean', "Stream the container's standard output. The default is true."],
  'stdout-exec': ['boolean', "Stream the command's standard output."],
  'stream-log': ['string', 'The stream to return: Stdout, Stderr or All (the default).'],
  'tailLines-log': ['integer', 'The number of lines to return from the end of the log.'],
  timeoutSeconds: ['integer', 'The maximum duration of the list or watch, in seconds.'],
  'timestamps-log': ['boolean', 'Prefix each line with its timestamp.'],
  'tty-attach': ['boolean', 'Whether the streams are connected to a terminal.'],
  'tty-exec': ['boolean', 'Allocate a terminal for the command.'],
  watch: ['boolean', 'Stream changes instead of returning a list.'],
};

const pathParameters: Readonly<Record<string, string>> = {
  namespace: 'namespace of the object',
  path: 'path to request through the proxy',
};

/** Old clients look for these two inline in the operation, and do not follow a `$ref`. */
const inlineParameters: ReadonlySet<string> = new Set(['dryRun', 'fieldValidation']);

const wireName = (key: string) => key.replace(/-.*/, '');
const sharedRef = (key: string): Json => ({ $ref: `#/parameters/${key}` });

function parameterOf(name: string, where: 'path' | 'query', [type, description]: Described, dialect: Dialect): Json {
  const schema = { type, uniqueItems: true };
  const required = where === 'path' ? { required: true } : {};
  return { name, in: where, description, ...required, ...(dialect === 3 ? { schema } : schema) };
}

/**
 * The result is later sorted by name, as in Kubernetes' documents, because the order can determine that of a generated
 * method's arguments.
 */
export function queryParametersOf(keys: readonly string[], dialect: Dialect): Named[] {
  return keys.map((key) => {
    const name = wireName(key);
    const isShared = dialect === 2 && !inlineParameters.has(key);
    return { name, value: isShared ? sharedRef(key) : parameterOf(name, 'query', queryParameters[key]!, dialect) };
  });
}

interface Named {
  readonly name: string;
  readonly value: Json;
}

export const inOrder = (parameters: readonly Named[]): Json[] =>
  parameters.toSorted((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0)).map(({ value }) => value);

/** Returns the parameters in the path template. `kind` is the kind that `{name}` refers to. */
export function pathParametersOf(path: string, kind: string, dialect: Dialect): Named[] {
  return [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => {
    if (dialect === 2 && name !== 'name') return { name: name!, value: sharedRef(`${name}-in-path`) };
    const described = ['string', pathParameters[name!] ?? `name of the ${kind}`] as const;
    return { name: name!, value: parameterOf(name!, 'path', described, dialect) };
  });
}

const sharedBodies: Readonly<Record<string, Json>> = {
  [`${meta}.DeleteOptions`]: {},
  [`${meta}.Patch`]: { required: true },
};

/** Swagger only: OpenAPI 3 has `requestBody` instead. */
export function bodyParameterOf(schema: string): Named {
  const shared = Object.hasOwn(sharedBodies, schema);
  const value = shared ? sharedRef(`body-${schema.slice(meta.length + 1)}`) : bodyOf(schema, { required: true });
  return { name: 'body', value };
}

const bodyOf = (schema: string, more: Json): Json => ({ name: 'body', in: 'body', ...more, schema: refTo(schema, 2) });

/** The shared parameter definitions that Swagger operations refer to. */
export function sharedParameters(): Json {
  const queries = Object.keys(queryParameters)
    .filter((key) => !inlineParameters.has(key))
    .map((key) => [key, parameterOf(wireName(key), 'query', queryParameters[key]!, 2)]);
  const paths = Object.entries(pathParameters).map(([name, description]) => [
    `${name}-in-path`,
    parameterOf(name, 'path', ['string', description], 2),
  ]);
  const bodies = Object.entries(sharedBodies).map(([schema, more]) => [
    `body-${schema.slice(meta.length + 1)}`,
    bodyOf(schema, more),
  ]);
  return Object.fromEntries([...bodies, ...queries, ...paths]);
}
