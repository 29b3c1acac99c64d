/** What a body must be. */
import type { KindDefinition } from '../kinds/kind.js';
import { typeNamed } from '../openapi/table.js';

/** Any KindDefinition is one. Without a `kind` the type has none of its own, and bodies may name what they like (DeleteOptions). */
export type BodyType = Pick<KindDefinition, 'schema' | 'custom'> &
  Partial<Pick<KindDefinition, 'group' | 'version' | 'kind'>> & {
    /** Other apiVersions in which a body may say the same: it is read as if it had named the expected one. */
    readonly formerVersions?: readonly string[];
  };

/** The built-in type with this full definition name, such as `io.k8s.api.core.v1.Binding`: for bodies of subresources, which are no kinds in the registry. */
export const builtInType = (schema: string): BodyType => ({ schema, ...typeNamed(schema)?.gvk });
