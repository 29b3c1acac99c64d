/** The annotations on claims and volumes by which the scheduler, the volume controller and provisioners coordinate. */

/** On a claim: the node on which to provision its volume. */
export const SELECTED_NODE = 'volume.kubernetes.io/selected-node';

/** On a claim: the provisioner that should create its volume. */
export const PROVISIONER = 'volume.kubernetes.io/storage-provisioner';

/** On a volume: the provisioner that created it. */
export const PROVISIONED_BY = 'pv.kubernetes.io/provisioned-by';

/** On a claim: it has been bound, and is never bound to another volume. */
export const BIND_COMPLETED = 'pv.kubernetes.io/bind-completed';

/** On a volume or a claim: the controller, not the user, chose what it is bound to. */
export const BOUND_BY_CONTROLLER = 'pv.kubernetes.io/bound-by-controller';
