/** The type that a request body is expected to have. */
import type { KindDefinition } from '../kinds/kind.js';
import { typeNamed } from '../openapi/table.js';

/** Every KindDefinition is a BodyType. Without `kind`, a body may specify any kind (DeleteOptions). */
export type BodyType = Pick<KindDefinition, 'schema' | 'custom'> &
  Partial<Pick<KindDefinition, 'group' | 'version' | 'kind'>> & {
    /** Other apiVersions with the same format. A body that uses one is decoded as if it had the expected version. */
    readonly formerVersions?: readonly string[];
  };

/**
 * Looks up a built-in type by its OpenAPI definition name, such as `io.k8s.api.core.v1.Binding`. Used for the bodies of
 * subresources, which are not in the kind registry.
 */
export const builtInType = (schema: string): BodyType => ({ schema, ...typeNamed(schema)?.gvk });
