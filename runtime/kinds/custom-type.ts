/** Derives the kind definitions of a custom resource from its CustomResourceDefinition. */
import { customKinds } from '../../schemas/custom/custom-kinds.js';
import type { CustomResourceDefinition } from '../../schemas/custom/definition.js';
import { podTemplatePathOf } from '../../schemas/custom/pod-template-path.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';

/** A custom resource type, as its CRD currently defines it. */
export interface CustomType {
  /** The CRD. Its name is also the type's name. */
  readonly definition: CustomResourceDefinition;
  /** One definition per version. The same instances are reused until `fingerprint` changes. */
  readonly versions: readonly KindDefinition[];
  /** The storage version, which need not be served. */
  readonly stored: KindDefinition;
  /** The versions that clients may use. Empty until the CRD is established. */
  readonly served: readonly KindDefinition[];
  readonly isTerminating: boolean;
  /** A fingerprint of the CRD that changes whenever `versions` must be rebuilt. */
  readonly fingerprint: string;
}

/**
 * Returns `before` itself if nothing relevant has changed. The type has a storage version even before its CRD is
 * established.
 */
export function deriveCustomType(definition: CustomResourceDefinition, before?: CustomType): CustomType {
  const { metadata, spec, status } = definition;
  const names = status?.acceptedNames?.kind ? status.acceptedNames : spec.names;
  const fingerprint = JSON.stringify([metadata.uid, metadata.generation, names, podTemplatePathOf(definition)]);
  const versions = before?.fingerprint === fingerprint ? before.versions : customKinds(definition);
  const isTerminating = metadata.deletionTimestamp !== undefined;
  const served = isEstablished(status) ? versions.filter((kind) => isServed(definition, kind.version)) : [];
  const isSame = versions === before?.versions && isTerminating === before.isTerminating;
  if (isSame && served.length === before.served.length) return before;
  return {
    definition,
    versions,
    stored: versions.find((kind) => !kind.conversion)!,
    served,
    isTerminating,
    fingerprint,
  };
}

const isServed = ({ spec }: CustomResourceDefinition, name: string): boolean =>
  spec.versions.some((version) => version.name === name && version.served);

function isEstablished(status: CustomResourceDefinition['status']): boolean {
  return (status?.conditions ?? []).some(
    (condition) => condition.type === 'Established' && condition.status === 'True',
  );
}
