/** The events that workloads record when they create or delete pods. */
import type { KubeObject } from '../../../schemas/meta/object.js';

/** An event without its involved object. */
export interface EventText {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
}

/** `error` is the message if the operation failed. */
export type PodEventMessages = (owner: KubeObject, verb: 'create' | 'delete', pod: string, error?: string) => EventText;

/** The default messages, used by most kinds. */
export const defaultPodEventMessages: PodEventMessages = (_owner, verb, pod, error) => {
  const [reason, done, failed] =
    verb === 'create' ? ['Create', 'Created pod', 'Error creating'] : ['Delete', 'Deleted pod', 'Error deleting'];
  return error === undefined
    ? { type: 'Normal', reason: `Successful${reason}`, message: `${done}: ${pod}` }
    : { type: 'Warning', reason: `Failed${reason}`, message: `${failed}: ${error}` };
};
