/** Builds the CEL variables of a write for policies and webhook conditions. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { KnownObjects } from '../../runtime/writes/known-objects.js';
import { requestFacts } from './request-facts.js';
import { shownIn } from './shown-in.js';
import type { AdmissionRequest } from '../../runtime/writes/plug-in.js';
import { authorizerFor } from './asked-rights.js';
import type { Rights } from '../permissions/process-rights.js';
import { placeOf } from './write-names.js';
import type { Facts } from './evaluation.js';

export interface FactParts {
  readonly known: KnownObjects;
  readonly rights: Rights;
}

/** Converts the objects to `version`. Expressions that use the result must be evaluated inside `answeredBy`. */
export async function factsOf(
  request: AdmissionRequest,
  version: KindDefinition,
  { known, rights }: FactParts,
): Promise<Facts> {
  const { definition, object, oldObject } = request;
  const { namespace } = definition.namespaced ? placeOf(request) : {};
  const found = namespace ? await known.find('namespaces', namespace) : undefined;
  return {
    object: object && shownIn(version, object, request),
    oldObject: oldObject && shownIn(version, oldObject, request),
    namespaceObject: found && shownNamespace(found.object),
    request: requestFacts(request, version),
    authorizer: authorizerFor(request, rights),
  };
}

function shownNamespace({ metadata, spec, status }: KubeObject): unknown {
  const {
    ownerReferences: _,
    managedFields: __,
    ...shown
  } = metadata as KubeObject['metadata'] & {
    managedFields?: unknown;
  };
  return { metadata: shown, spec, status };
}
