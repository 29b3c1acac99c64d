/** Runs admission for requests whose object is not stored, such as CONNECT. */
import type { UnstoredWrite } from '../../runtime/writes/resource-client.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { keyOfCall, type ResourceCall } from '../resource-call.js';

/** Returns the object as the plugins mutated it. Throws the StatusError of a plugin that rejects it. */
export function admitUnstored(
  call: ResourceCall,
  operation: UnstoredWrite['operation'],
  object: unknown,
  dryRun?: boolean,
): Promise<KubeObject> {
  const { client, definition, path } = call;
  const { subresource = '' } = path;
  return client.admit({
    definition,
    key: keyOfCall(call),
    operation,
    subresource,
    object: object as KubeObject,
    dryRun,
  });
}
