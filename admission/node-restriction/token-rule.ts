/** A node may request tokens only for pods that are bound to it. */
import { NotFoundError } from '../../schemas/errors.js';
import { keyOf, type Pod, splitKey } from '../../schemas/meta/object.js';
import type { NodeRule } from './node-rule.js';
import { checkTokenAudience } from './token-audience.js';

export const checkTokenRequest: NodeRule = async (write) => {
  const { request, node, lookup } = write;
  const { key, operation, subresource, object } = request;
  if (operation !== 'CREATE' || subresource !== 'token') return undefined;
  const { apiVersion, kind, name, uid } = object?.['spec']?.boundObjectRef ?? {};
  if (apiVersion !== 'v1' || kind !== 'Pod' || !name) return 'node requested token not bound to a pod';
  if (!uid) return 'node requested token with a pod binding without a uid';
  const pod = await lookup.find('pods', keyOf(splitKey(key).namespace, name));
  if (!pod) throw new NotFoundError({ group: '', resource: 'pods', name });
  if (pod.uid !== uid) {
    const reason = 'The object might have been deleted and then recreated';
    return `the UID in the bound object reference (${uid}) does not match the UID in record. ${reason}`;
  }
  if (pod.object['spec']?.nodeName !== node) return 'node requested token bound to a pod scheduled on a different node';
  return checkTokenAudience(object?.['spec'].audiences ?? [], pod.object as Pod, write);
};
