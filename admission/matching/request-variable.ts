/** Describes a write for webhooks and policy expressions: an AdmissionRequest without its UID and objects. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { AdmissionRequest, Operation } from '../../runtime/writes/admission-plugin.js';
import { kindOf, nameAndNamespaceOf, resourceOf } from './write-names.js';

const OPTIONS: Readonly<Record<Operation, string | undefined>> = {
  CREATE: 'CreateOptions',
  UPDATE: 'UpdateOptions',
  DELETE: 'DeleteOptions',
  CONNECT: undefined,
};

/** `version` is the one that the rules matched. Empty fields are omitted, as in Go. */
export function requestVariable(request: AdmissionRequest, version: KindDefinition): Readonly<Record<string, unknown>> {
  const { definition, subresource, operation, dryRun, originator } = request;
  const { username, uid, groups, extra } = originator;
  const { name, namespace } = nameAndNamespaceOf(request);
  const options = optionsOf(request);
  return {
    kind: kindOf(version, subresource),
    resource: resourceOf(version),
    ...(subresource && { subResource: subresource, requestSubResource: subresource }),
    requestKind: kindOf(definition, subresource),
    requestResource: resourceOf(definition),
    ...(name && { name }),
    ...(namespace && { namespace }),
    operation,
    userInfo: { username, ...(uid && { uid }), groups, ...(extra && { extra }) },
    dryRun,
    ...(options && { options }),
  };
}

/** A patch has UpdateOptions too. CONNECT has no options. */
function optionsOf({ operation, options, dryRun }: AdmissionRequest): Readonly<Record<string, unknown>> | undefined {
  const kind = OPTIONS[operation];
  if (!kind) return undefined;
  const { fieldManager, fieldValidation, force, gracePeriodSeconds, propagationPolicy, preconditions } = options;
  const own =
    operation === 'DELETE'
      ? { gracePeriodSeconds, propagationPolicy, preconditions: definedFields(preconditions) }
      : { fieldManager, fieldValidation, force };
  return { kind, apiVersion: 'meta.k8s.io/v1', ...(dryRun && { dryRun: ['All'] }), ...definedFields(own) };
}

/** Drops undefined fields. Returns undefined if none remain. */
function definedFields(fields: object = {}): Readonly<Record<string, unknown>> | undefined {
  const all = Object.entries(fields).filter(([, value]) => value !== undefined);
  return all.length > 0 ? Object.fromEntries(all) : undefined;
}
