/** The identity of each control-plane component in admission, audit logs and managedFields. */
import type { Originator } from '../../runtime/writes/resource-client.js';

/**
 * The field managers of components that stand for kube-scheduler or kube-apiserver. All others stand for
 * kube-controller-manager.
 */
const fieldManagers: Readonly<Record<string, string>> = {
  auctioneer: 'kube-scheduler',
  bidder: 'kube-scheduler',
  gateway: 'kube-apiserver',
  bootstrap: 'kube-apiserver',
};

const ACCOUNTS = ['system:serviceaccounts', 'system:serviceaccounts:kube-system'];

const API_SERVER = 'system:apiserver';
const CONTROLLER_MANAGER = 'system:kube-controller-manager';

/**
 * Kubernetes' core components have their own users, which also cover the controllers that run in its API server. Other
 * controllers use service accounts, bound to the roles of the same name.
 */
const users: Readonly<Record<string, string>> = {
  auctioneer: 'system:kube-scheduler',
  bidder: 'system:kube-scheduler',
  'control-plane': CONTROLLER_MANAGER,
  'tokens-controller': CONTROLLER_MANAGER,
  gateway: API_SERVER,
  bootstrap: API_SERVER,
  'event-expiry': API_SERVER,
  'apiservice-status-remote-available-controller': API_SERVER,
  'cluster-authentication-trust-controller': API_SERVER,
  'customresourcedefinition-finalizer': API_SERVER,
  'customresourcedefinition-names-controller': API_SERVER,
  'ipallocator-repair-controller': API_SERVER,
};

/** Components that use another's service account, mostly as in Kubernetes. */
const accounts: Readonly<Record<string, string>> = {
  embedded: 'node-controller',
  'image-pull-controller': 'daemon-set-controller',
  'node-ipam-controller': 'node-controller',
  'site-reservation-controller': 'node-controller',
  'site-eviction-controller': 'node-controller',
  'taint-eviction-controller': 'node-controller',
  'service-cidr-controller': 'service-cidrs-controller',
};

/** The API server creates the first roles, so it cannot depend on any. */
const groupsOf = (user: string | undefined): readonly string[] => {
  if (user === undefined) return ACCOUNTS;
  return user === API_SERVER ? ['system:masters'] : [];
};

export const systemOriginator = (component: string): Originator => ({
  username: users[component] ?? `system:serviceaccount:kube-system:${accounts[component] ?? component}`,
  groups: [...groupsOf(users[component]), 'system:authenticated'],
  class: 'system',
  fieldManager: fieldManagers[component] ?? 'kube-controller-manager',
});

/** An agent's reports are written as its node, as a kubelet's are. */
const nodeOriginator = (node: string): Originator => ({
  username: `system:node:${node}`,
  groups: ['system:nodes', 'system:authenticated'],
  class: 'system',
  fieldManager: 'kubelet',
});

export const actorOriginator = (type: string, name: string): Originator =>
  type === 'node-link' ? nodeOriginator(name) : systemOriginator(type);
