/** Reduces a Swagger document to what affects generated clients, as short comparable lines. */
import { createHash } from 'node:crypto';
import path from 'node:path';
import { root } from '../../../harness/source-rules.js';
import { sortedJson } from '../kubernetes/mechanism.js';

type Json = Record<string, any>;

export const recorded = path.join(root, 'test/reference/oracle/openapi/kubernetes.txt');

const methods = ['get', 'put', 'post', 'delete', 'options', 'head', 'patch'] as const;
const nameIn = (reference: string) => reference.slice(reference.lastIndexOf('/') + 1);

/**
 * Returns the details of each operation and definition, without descriptions. The key is `get /api/v1/pods
 * listCoreV1PodForAllNamespaces` or a definition's name.
 */
export function detailsOf(document: Json): Map<string, string> {
  const details = new Map<string, string>();
  for (const [url, item] of Object.entries<Json>(document['paths']))
    for (const method of methods.filter((name) => item[name])) {
      const operation = item[method] as Json;
      details.set(
        `${method} ${url} ${operation['operationId']}`,
        sortedJson(operationDetails(document, item, operation)),
      );
    }
  for (const [name, schema] of Object.entries<Json>(document['definitions']))
    details.set(name, sortedJson(withoutTexts(schema)));
  return details;
}

function operationDetails(document: Json, item: Json, operation: Json): Json {
  const parameters = [...(item['parameters'] ?? []), ...(operation['parameters'] ?? [])].map((parameter: Json) =>
    withoutTexts(parameter['$ref'] ? document['parameters'][nameIn(parameter['$ref'])] : parameter),
  );
  const isAboutObjects = operation['x-kubernetes-action'] !== undefined;
  return {
    tags: operation['tags'],
    action: operation['x-kubernetes-action'] ?? '',
    kind: operation['x-kubernetes-group-version-kind'] ?? {},
    parameters: parameters.map(sortedJson).sort(),
    responses: withoutTexts(operation['responses']),
    consumes: spoken(operation['consumes'], isAboutObjects),
    produces: spoken(operation['produces'], isAboutObjects),
  };
}

/** Troupe serves neither protobuf nor CBOR, and YAML only for objects. */
const spoken = (types: readonly string[] = [], isAboutObjects = true) =>
  types.filter((type) => !/protobuf|cbor/.test(type) && (isAboutObjects || !type.endsWith('yaml')));

/** Also removes the intentional differences (see docs/reference/api.md). Property names are never filtered. */
function withoutTexts(value: unknown, isNames = false): any {
  if (Array.isArray(value)) return value.map((item) => withoutTexts(item));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([key]) => isNames || (key !== 'description' && key !== 'enum'))
      .map(([key, inner]) => {
        if (!isNames && key === 'required' && Array.isArray(inner)) return [key, (inner as string[]).toSorted()];
        if (!isNames && key === 'x-kubernetes-group-version-kind') return [key, inner[0]];
        return [key, withoutTexts(inner, !isNames && key === 'properties')];
      }),
  );
}

export function outlineOf(document: Json): string[] {
  const digest = (text: string) => createHash('sha256').update(text).digest('base64url').slice(0, 4);
  return [...detailsOf(document)].map(([name, details]) => `${name} ${digest(details)}`).sort();
}

/** Removes the API versions that are disabled by default, and `/logs/`, which serves the host's files. */
export function stableSubset(document: Json): Json {
  const paths = Object.entries<Json>(document['paths']).filter(
    ([url]) => !/\/v\d+(alpha|beta)\d+\/|^\/logs\//.test(url) && hasStable(url, Object.keys(document['paths'])),
  );
  const definitions: Json = {};
  const open = refsIn([paths, document['parameters']]);
  for (let name = open.pop(); name !== undefined; name = open.pop()) {
    const schema = document['definitions'][name];
    if (!schema || definitions[name]) continue;
    definitions[name] = schema;
    open.push(...refsIn(schema));
  }
  return { ...document, paths: Object.fromEntries(paths), definitions };
}

/** A group with only alpha or beta versions is not served at all. */
const hasStable = (url: string, urls: readonly string[]): boolean =>
  !/^\/apis\/[^/]+\/$/.test(url) || urls.some((other) => other.startsWith(url) && /\/v\d+\/$/.test(other));

const refsIn = (value: unknown): string[] =>
  [...JSON.stringify(value).matchAll(/"\$ref":"([^"]+)"/g)].map(([, reference]) => nameIn(reference!));
