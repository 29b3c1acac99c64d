/** Reads DeleteOptions from the body or, if there is none, from the query. */
import { BadRequestError, type FieldError, InvalidError } from '../../schemas/errors.js';
import type { Delete, PropagationPolicy } from '../../schemas/messages/resource.js';
import { invalid, notSupported } from '../../schemas/meta/field-errors.js';
import type { ResourceCall } from '../resource-call.js';
import { decodeBody } from '../request-body.js';

/** metav1.DeleteOptions. */
export interface DeleteOptions {
  apiVersion?: string;
  kind?: string;
  gracePeriodSeconds?: number;
  preconditions?: { uid?: string; resourceVersion?: string };
  orphanDependents?: boolean;
  propagationPolicy?: string;
  dryRun?: string[];
}

const SCHEMA = 'io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions';
const POLICIES: readonly string[] = ['Foreground', 'Background', 'Orphan'];

function fromQuery({ query, path }: ResourceCall): DeleteOptions {
  const options: DeleteOptions = {};
  const grace = query.integer('gracePeriodSeconds');
  const orphan = query.boolean('orphanDependents');
  if (grace !== undefined) options.gracePeriodSeconds = grace;
  if (orphan !== undefined) options.orphanDependents = orphan;
  if (query.get('propagationPolicy') !== '') options.propagationPolicy = query.get('propagationPolicy');
  if (query.has('dryRun')) options.dryRun = query.all('dryRun').filter(Boolean);
  if (path.name === undefined) return options; // For a collection, resourceVersion is an option of the list.
  for (const name of ['uid', 'resourceVersion'] as const)
    if (query.get(name) !== '') options.preconditions = { ...options.preconditions, [name]: query.get(name) };
  return options;
}

/** Throws BadRequestError. */
export function deleteOptionsOf(call: ResourceCall): DeleteOptions {
  const { body } = call.request;
  if (!body || body.length === 0) return fromQuery(call);
  const options = decodeBody(call, SCHEMA, 'Ignore') as DeleteOptions;
  const { kind } = options;
  if (kind && kind !== 'DeleteOptions')
    throw new BadRequestError(`decoded object cannot be converted to DeleteOptions`);
  return options;
}

function errorsOf(options: DeleteOptions): FieldError[] {
  const errors: FieldError[] = [];
  const { propagationPolicy: policy, orphanDependents: orphan } = options;
  if (policy !== undefined && orphan !== undefined) {
    errors.push(invalid('propagationPolicy', policy, 'orphanDependents and deletionPropagation cannot be both set'));
  } else if (policy !== undefined && !POLICIES.includes(policy)) {
    errors.push(notSupported('propagationPolicy', policy, [...POLICIES, 'nil']));
  }
  for (const value of options.dryRun ?? []) if (value !== 'All') errors.push(notSupported('dryRun', value, ['All']));
  return errors;
}

function policyOf({ propagationPolicy, orphanDependents }: DeleteOptions): PropagationPolicy | undefined {
  if (propagationPolicy !== undefined) return propagationPolicy as PropagationPolicy;
  if (orphanDependents === undefined) return undefined;
  return orphanDependents ? 'Orphan' : 'Background';
}

/** Validates DeleteOptions and converts them to a Delete message. Throws BadRequestError or InvalidError. */
export function messageOf(options: DeleteOptions): Delete {
  const errors = errorsOf(options);
  if (errors.length > 0) throw new InvalidError({ group: 'meta.k8s.io', kind: 'DeleteOptions', name: '' }, errors);
  const policy = policyOf(options);
  const grace = options.gracePeriodSeconds;
  return {
    dryRun: (options.dryRun ?? []).length > 0,
    preconditions: { ...options.preconditions },
    // Kubernetes treats a negative grace period as 1.
    ...(grace === undefined ? {} : { gracePeriodSeconds: grace < 0 ? 1 : grace }),
    ...(policy === undefined ? {} : { propagationPolicy: policy }),
  };
}

/** Like `messageOf`, and warns if the kind's dependents stay although the client did not ask for that. */
export function deleteMessageOf({ definition, warnings }: ResourceCall, options: DeleteOptions): Delete {
  const message = messageOf(options);
  if (definition.orphanWarning && message.propagationPolicy === undefined) warnings.push(definition.orphanWarning);
  return message;
}
