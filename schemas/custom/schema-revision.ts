/**
 * Troupe's own CRDs are stored on first use. To add a field to one, raise its revision: gateways then update the schema
 * that an earlier version has stored, which would otherwise prune the field.
 */
import type { KubeObject } from '../meta/object.js';

const ANNOTATION = 'troupe.dev/schema-revision';

export const schemaRevisionOf = ({ metadata }: KubeObject): number => Number(metadata.annotations?.[ANNOTATION]) || 0;

export const withSchemaRevision = <T extends KubeObject>(revision: number, definition: T): T => ({
  ...definition,
  metadata: {
    ...definition.metadata,
    annotations: { ...definition.metadata.annotations, [ANNOTATION]: `${revision}` },
  },
});
