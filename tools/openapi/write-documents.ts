/** Writes the gzipped OpenAPI documents and the index that documents.ts reads. Build step only. */
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { KUBERNETES_VERSION } from '../../schemas/kubernetes-version.js';
import type { DocumentList } from '../../schemas/openapi/documents.js';
import { pathItem } from '../../schemas/openapi/paths/document-paths.js';
import { documentProtobuf } from '../../schemas/openapi/document-protobuf.js';
import {
  definitionsOf,
  type Describe,
  type Dialect,
  type Json,
  type Table,
} from '../../schemas/openapi/paths/document-schemas.js';
import { pathsOf } from '../../schemas/openapi/paths/kind-paths.js';
import { meta, type PathItem, rootOf, type ServedKind } from '../../schemas/openapi/paths/operation.js';
import { sharedParameters } from '../../schemas/openapi/paths/parameters.js';
import { discoveryPaths } from './discovery-paths.js';

const info = { title: 'Kubernetes', version: KUBERNETES_VERSION };
const securitySchemes = {
  BearerToken: { type: 'apiKey', name: 'authorization', in: 'header', description: 'Bearer Token authentication' },
};

/** The content of one v3 document: a group version with its kinds, or a single discovery path. */
interface Part {
  readonly kinds: readonly ServedKind[];
  readonly paths: readonly PathItem[];
}

/** Writes the v2 document and all v3 documents for the served `kinds`. */
export function writeDocuments(out: string, kinds: readonly ServedKind[], table: Table, describe: Describe): void {
  const list: DocumentList = {};
  const save = (path: string, suffix: string, content: Buffer) => {
    const file = `openapi-${path.replaceAll('/', '-')}.${suffix}.gz`;
    writeFileSync(join(out, file), gzipSync(content, { level: 9 }));
    list[path] = { file, hash: createHash('sha512').update(content).digest('hex').toUpperCase(), size: content.length };
  };
  const saveJson = (path: string, document: Json) => save(path, 'json', Buffer.from(JSON.stringify(document)));
  const parts = documentsByPath(kinds, table);
  for (const [path, part] of parts) {
    const { paths, definitions: schemas } = contents([part], table, describe, 3);
    saveJson(path, { openapi: '3.0.0', info, paths, components: { schemas, securitySchemes } });
  }
  const common = {
    security: [{ BearerToken: [] }],
    securityDefinitions: securitySchemes,
    parameters: sharedParameters(),
  };
  // Custom resources are spliced in after the last path and the last definition, so these two must come last.
  const v2 = { swagger: '2.0', info, ...common, ...contents([...parts.values()], table, describe, 2) };
  saveJson('v2', v2);
  save('v2.protobuf', 'pb', documentProtobuf(v2));
  writeFileSync(join(out, 'documents.json'), JSON.stringify(list));
}

/** Keyed by the path under `/openapi/v3/`. */
function documentsByPath(kinds: readonly ServedKind[], table: Table): Map<string, Part> {
  const parts = new Map<string, Part>();
  for (const [root, served] of Map.groupBy(kinds, rootOf))
    parts.set(root.slice(1), { kinds: served, paths: served.flatMap((kind) => pathsOf(kind, table)) });
  for (const item of discoveryPaths(kinds)) {
    const path = item.path.slice(1, -1);
    const { kinds: served, paths } = parts.get(path) ?? { kinds: [], paths: [] };
    parts.set(path, { kinds: served, paths: [...paths, item] });
  }
  return parts;
}

function contents(parts: readonly Part[], table: Table, describe: Describe, dialect: Dialect) {
  const items = parts.flatMap(({ paths }) => paths).sort((a, b) => (a.path < b.path ? -1 : 1));
  const kinds = parts.flatMap((part) => part.kinds);
  const paths = Object.fromEntries(items.map((item) => [item.path, pathItem(item, dialect)]));
  return { paths, definitions: definitionsOf(typesIn(items, kinds), table, describe, dialect) };
}

function typesIn(items: readonly PathItem[], kinds: readonly ServedKind[]): Set<string> {
  const mentioned = items.flatMap(({ operations }) => operations.flatMap(({ body, answer }) => [body, answer]));
  const types = new Set(mentioned.filter((name) => name !== undefined));
  for (const kind of kinds) types.add(kind.schema);
  return kinds.length > 0 ? types.add(`${meta}.WatchEvent`) : types;
}
