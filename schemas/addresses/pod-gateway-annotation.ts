/**
 * On the Node of a single-node cluster: the machine's address on the pod network, which stays when its InternalIP changes.
 * A stack's `host-gateway` stands for it.
 */
export const POD_GATEWAY_ANNOTATION = 'network.troupe.dev/pod-gateway';
