/** Records the Events that an agent reports about its own node and pods. */
import type { ActorContext } from '../../runtime/actor/actor.js';
import type { NodeEvent } from '../../schemas/messages/node-link.js';
import { keyOf } from '../../schemas/meta/object.js';
import type { PodFeed } from './pod-feed.js';

/** Ignores events about any other object. */
export function recordAgentEvent(self: ActorContext, pods: PodFeed, event: NodeEvent): void {
  const { namespace, involved, type, reason, message } = event;
  const { kind, name, uid, fieldPath } = involved;
  const isOwn = kind === 'Node' ? name === self.name : pods.has(keyOf(namespace, name), uid);
  if (!isOwn) return;
  const about = {
    apiVersion: 'v1',
    kind,
    ...(namespace ? { namespace } : {}),
    name,
    uid,
    ...(fieldPath ? { fieldPath } : {}),
  };
  self.events.record({ involved: about, type, reason, message, component: 'kubelet', host: self.name });
}
