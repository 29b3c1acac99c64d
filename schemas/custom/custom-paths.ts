/** The OpenAPI paths of custom resources. */
import type { KindDefinition } from '../kinds/kind.js';
import { scaleSchema } from '../kinds/scale.js';
import { pathItem } from '../openapi/paths/document-paths.js';
import type { Dialect, Json, Table } from '../openapi/paths/document-schemas.js';
import { pathsOf } from '../openapi/paths/kind-paths.js';
import { objectTypes, type Operation } from '../openapi/paths/operation.js';

export function customPaths(kind: KindDefinition, dialect: Dialect): Json {
  const { group, version, schema } = kind;
  const gvk = { group, version, kind: kind.kind };
  const table: Table = {
    [schema]: { fields: {}, gvk },
    [scaleSchema]: { fields: {}, gvk: { group: 'autoscaling', version: 'v1', kind: 'Scale' } },
  };
  const paths = pathsOf(kind, table).map(({ path, operations }) => {
    const own = operations.map((operation) => ({ ...operation, gvk, consumes: consumedBy(operation) }));
    return [path, pathItem({ path, operations: own }, dialect)];
  });
  return Object.fromEntries(paths) as Json;
}

/** Custom resources do not support strategic merge patches. */
const consumedBy = ({ method, consumes }: Operation): readonly string[] =>
  method === 'patch' ? consumes.filter((type) => type !== 'application/strategic-merge-patch+json') : objectTypes;
