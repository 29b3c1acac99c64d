/** POST pods/binding and bindings. An external scheduler's Binding becomes an award to the node's bidder. */
import { BadRequestError, type Status } from '../../schemas/errors.js';
import { pod } from '../../schemas/kinds/pod/pod.js';
import { dns1123Subdomain } from '../../schemas/meta/names.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { ApiResponse } from '../api-request.js';
import { NotImplementedError } from '../http-errors.js';
import { decodeBody } from '../request-body.js';
import type { ResourceCall } from '../resource-call.js';
import { jsonResponse } from '../respond.js';
import { readEntry } from './get.js';
import { checkReplacement, prepareNewIdentity } from './object-identity.js';
import { checkPreconditions, preconditionsOf } from './update.js';
import { writeOptionsOf } from './write-options.js';

const SCHEMA = 'io.k8s.api.core.v1.Binding';
const SUCCESS: Status = { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', code: 201 };

type Binding = KubeObject & { target?: { kind?: string; name?: string } };

function readBinding(call: ResourceCall): { binding: Binding; isDryRun: boolean } {
  if (!call.deps.podBinder) throw new NotImplementedError('binding pods through the API is not supported yet');
  const { dryRun, fieldValidation } = writeOptionsOf(call.query, 'CreateOptions');
  return { binding: decodeBody(call, SCHEMA, fieldValidation) as Binding, isDryRun: dryRun === true };
}

/** `call` names the pod. */
async function award(call: ResourceCall, binding: Binding, isDryRun: boolean): Promise<ApiResponse> {
  const { target = {} } = binding;
  if (!binding.metadata.name) throw new BadRequestError('Name parameter required.');
  if (target.kind && target.kind !== 'Node' && target.kind !== 'Minion') {
    throw new BadRequestError(
      `target.kind: Unsupported value: ${JSON.stringify(target.kind)}: supported values: "Node", "<empty>"`,
    );
  }
  if (!target.name) throw new BadRequestError('target.name: Required value');
  const [problem] = dns1123Subdomain(target.name);
  if (problem) throw new BadRequestError(`target.name: Invalid value: ${JSON.stringify(target.name)}: ${problem}`);
  const entry = await readEntry(call);
  checkPreconditions(call, entry.object, preconditionsOf(binding));
  const { client } = call;
  const write = { definition: pod, key: entry.key, operation: 'CREATE', subresource: 'binding' } as const;
  const { labels, annotations } = (await client.admit({ ...write, object: binding, dryRun: isDryRun })).metadata;
  if (isDryRun) return jsonResponse(201, SUCCESS);
  await call.deps.podBinder!.bind(entry, target.name, { labels, annotations });
  return jsonResponse(201, SUCCESS);
}

export async function bind(call: ResourceCall): Promise<ApiResponse> {
  const { binding, isDryRun } = readBinding(call);
  checkReplacement(call, binding);
  return award(call, binding, isDryRun);
}

/** POST bindings: the legacy form, in which only the body names the pod. */
export async function bindNamed(call: ResourceCall): Promise<ApiResponse> {
  const { binding, isDryRun } = readBinding(call);
  prepareNewIdentity(call, binding);
  const path = { ...call.path, resource: pod.plural, name: binding.metadata.name };
  return award({ ...call, definition: pod, path }, binding, isDryRun);
}
