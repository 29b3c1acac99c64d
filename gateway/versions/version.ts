/** A served version of a kind that differs from the stored form, with conversions for reads and writes. */
import type { VersionConverter } from '../../runtime/views/converted-cache.js';
import type { TypeVersions } from '../../schemas/apply/other-versions.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject } from '../../schemas/meta/object.js';

export interface Version extends VersionConverter {
  /** Converts an object to its stored form. Rejects with the error to send to the client. */
  stored(object: KubeObject): Promise<KubeObject>;
  /** True if this version's validation is final, so that the actor stores the object without validating it again. */
  readonly isJudged: boolean;
  /** Set if a webhook converts between the type's versions. */
  readonly versions?: TypeVersions | undefined;
}

/** A version of a built-in kind. The actor validates objects with the rules of the storage version. */
export function builtInVersion(definition: KindDefinition): Version {
  const conversion = definition.conversion!;
  return {
    definition,
    isJudged: false,
    convert: async (objects) => objects.map((object) => conversion.fromStored(object)),
    stored: async (object) => conversion.toStored(object),
  };
}
