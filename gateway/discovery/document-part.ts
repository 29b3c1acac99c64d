/** Extracts parts of OpenAPI documents for merging into other documents. */
import type { Json } from '../../schemas/openapi/paths/document-schemas.js';

export interface DocumentPart {
  readonly paths: Json;
  readonly definitions: Json;
}

/** A parsed OpenAPI v2 document. */
export interface WholeDocument extends Partial<DocumentPart> {
  readonly parameters?: Json;
}

const mentionedIn = (value: unknown): string[] =>
  [...JSON.stringify(value).matchAll(/"#\/(?:components\/schemas|definitions)\/([^"]+)"/g)].map(
    ([, name = '']) => name,
  );

/** Returns the named schemas and all that they refer to, transitively. */
export function withMentioned(schemas: Json, names: readonly string[]): Json {
  const found: Json = {};
  const open = [...names];
  for (let name = open.pop(); name !== undefined; name = open.pop()) {
    if (Object.hasOwn(found, name) || !Object.hasOwn(schemas, name)) continue;
    found[name] = schemas[name];
    open.push(...mentionedIn(schemas[name]));
  }
  return found;
}

/** Kubernetes' own definitions, which the documents of all API servers share. */
const isShared = (name: string): boolean => /^io\.k8s\.(api|apimachinery)\./.test(name);

/** Extracts the paths and definitions of one API version, without the definitions that our document has too. */
export function partOf({ paths = {}, definitions = {}, parameters = {} }: WholeDocument, apiVersion: string) {
  const own = Object.entries(paths).filter(([path]) => path.startsWith(`/apis/${apiVersion}/`));
  // Shared parameters are inlined, because their names are not unique across documents.
  const part: DocumentPart['paths'] = JSON.parse(JSON.stringify(Object.fromEntries(own)), (_, value) => {
    const shared = /^#\/parameters\/(.+)$/.exec(value?.$ref)?.[1];
    return shared === undefined ? value : parameters[shared];
  });
  const found = Object.entries(withMentioned(definitions, mentionedIn(part))).filter(([name]) => !isShared(name));
  return { paths: part, definitions: Object.fromEntries(found) };
}
