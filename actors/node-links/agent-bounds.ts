/** Restricts an agent to its own node and the pods bound to it. */
import { ForbiddenError } from '../../schemas/errors.js';

export function aboutObject(resource: string, name: string): { group: string; resource: string; name: string } {
  return { group: '', resource, name };
}

/** `boundTo` is the pod's `spec.nodeName`. Throws ForbiddenError if that is not `node`. */
export function checkBound(boundTo: string | undefined, node: string, pod: string): void {
  if (boundTo !== node)
    throw new ForbiddenError(aboutObject('pods', pod), `it is not bound to node ${JSON.stringify(node)}`);
}
