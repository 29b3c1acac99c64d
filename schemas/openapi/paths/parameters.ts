/** The API's path and query parameters, rendered in OpenAPI 2 or 3. */
import { type Dialect, type Json, refTo } from './document-schemas.js';
import { meta } from './operation.js';

type Described = readonly [type: 'string' | 'boolean' | 'integer', description: string];

/** Keyed by name. A suffix after a hyphen distinguishes parameters with the same name. */
const queryParameters: Readonly<Record<string, Described>> = {
  allowWatchBookmarks: [
    'boolean',
    'A watch also gets events of the type BOOKMARK, which only tell how far it has come.',
  ],
  'command-exec': ['string', 'The program and its arguments, each as a parameter of its own. No shell reads them.'],
  'container-attach': ['string', 'Whose output and input. The default is the only container of the pod.'],
  'container-exec': ['string', 'Where to run it. The default is the only container of the pod.'],
  'container-log': ['string', 'Whose log. The default is the only container of the pod.'],
  continue: ['string', 'The token from the metadata of a page, to get the next page. It expires after some minutes.'],
  dryRun: ['string', 'With the value All, everything happens but the storing.'],
  fieldManager: ['string', 'Who is said to have made the change; at most 128 printable characters.'],
  'fieldManager-patch': ['string', 'Who is said to have made the change. An apply patch must name somebody.'],
  fieldSelector: ['string', 'Only objects whose fields have these values.'],
  fieldValidation: ['string', 'What happens to unknown and duplicate fields: Ignore, Warn or Strict.'],
  'follow-log': ['boolean', 'The answer goes on with each new line.'],
  'force-patch': ['boolean', 'An apply patch takes fields over from other managers. Not for other patches.'],
  gracePeriodSeconds: ['integer', 'How long the object may take to end. 0 deletes it at once.'],
  ignoreStoreReadErrorWithClusterBreakingPotential: ['boolean', 'Has no effect.'],
  'insecureSkipTLSVerifyBackend-log': ['boolean', 'Has no effect.'],
  labelSelector: ['string', 'Only objects with these labels.'],
  limit: ['integer', 'The most objects that a page may have. Its metadata tells how to get the next one.'],
  'limitBytes-log': ['integer', 'The answer ends after so many bytes.'],
  orphanDependents: ['boolean', 'The old form of propagationPolicy.'],
  'path-proxy': ['string', 'The path that is asked for behind the proxy.'],
  'ports-portforward': ['integer', 'The ports to forward, for WebSockets.'],
  pretty: ['string', 'With the value true, the answer is indented. It always is for curl, wget and browsers.'],
  'previous-log': ['boolean', 'The log of the container before its last restart.'],
  propagationPolicy: ['string', 'What happens to the dependents: Orphan, Background or Foreground.'],
  resourceVersion: ['string', 'How new the data must be, or where a watch begins.'],
  resourceVersionMatch: ['string', 'How a list takes resourceVersion: Exact or NotOlderThan.'],
  sendInitialEvents: ['boolean', 'A watch begins with an event for each object that is there.'],
  shardSelector: ['string', 'Has no effect.'],
  'sinceSeconds-log': ['integer', 'Only lines that are not older.'],
  'stderr-attach': ['boolean', 'Whether to get what the container writes to its standard error. The default is true.'],
  'stderr-exec': ['boolean', 'Whether to get what the program writes to its standard error.'],
  'stdin-attach': ['boolean', "Whether to write to the container's standard input."],
  'stdin-exec': ['boolean', "Whether to write to the program's standard input."],
  'stdout-attach': ['boolean', 'Whether to get what the container writes to its standard output. The default is true.'],
  'stdout-exec': ['boolean', 'Whether to get what the program writes to its standard output.'],
  'stream-log': ['string', 'Only one of the streams: Stdout or Stderr. The default is All.'],
  'tailLines-log': ['integer', 'Only so many of the last lines.'],
  timeoutSeconds: ['integer', 'The longest time that the list or watch may take.'],
  'timestamps-log': ['boolean', 'Each line begins with its time.'],
  'tty-attach': ['boolean', 'Whether the streams belong to a terminal.'],
  'tty-exec': ['boolean', 'Whether the program gets a terminal.'],
  watch: ['boolean', 'The answer is a stream of changes instead of a list.'],
};

const pathParameters: Readonly<Record<string, string>> = {
  namespace: 'namespace of the object',
  path: 'path behind the proxy',
};

/** Old clients look for these two inline in the operation, and do not follow a `$ref`. */
const lookedFor: ReadonlySet<string> = new Set(['dryRun', 'fieldValidation']);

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
    const isShared = dialect === 2 && !lookedFor.has(key);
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
    .filter((key) => !lookedFor.has(key))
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
