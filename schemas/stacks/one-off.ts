/** What nodes and commands share about the pods of `stack run`. */

/** The stack's name, on the pod and its objects. They lack the stack's own labels, so that no Service selects them. */
export const ONE_OFF_OF = 'stack.troupe.dev/one-off-of';
/** On a pod: a node with Docker starts its first container only once a client has attached, so no output is missed. */
export const AWAIT_ATTACH = 'stack.troupe.dev/await-attach';
/** The reason of the Event with which the node reports that it waits. */
export const WAITING_FOR_ATTACH = 'WaitingForAttach';
