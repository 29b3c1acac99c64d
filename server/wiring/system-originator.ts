/** Who a component of the control plane is, to admission, in audit and in managedFields. */
import type { Originator } from '../../runtime/writes/resource-client.js';

/** The field managers of components that do the work of one of Kubernetes' own programs. Every other component is a controller. */
const fieldManagers: Readonly<Record<string, string>> = {
  auctioneer: 'kube-scheduler',
  bidder: 'kube-scheduler',
  gateway: 'kube-apiserver',
  bootstrap: 'kube-apiserver',
};

const ACCOUNTS = ['system:serviceaccounts', 'system:serviceaccounts:kube-system'];

const API_SERVER = 'system:apiserver';
const CONTROLLER_MANAGER = 'system:kube-controller-manager';

/** Kubernetes' own programs have users of their own, also for the controllers that run in its API server; others have service accounts, which may do what the roles of their names say. */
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

/** Those that use the role of another name, mostly as in Kubernetes. */
const accounts: Readonly<Record<string, string>> = {
  embedded: 'node-controller',
  'node-ipam-controller': 'node-controller',
  'taint-eviction-controller': 'node-controller',
  'service-cidr-controller': 'service-cidrs-controller',
};

/** The API server makes the first roles, so it can't need any. */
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

/** What a node's agent reports is written in the name of the node, as a kubelet writes it. */
const nodeOriginator = (node: string): Originator => ({
  username: `system:node:${node}`,
  groups: ['system:nodes', 'system:authenticated'],
  class: 'system',
  fieldManager: 'kubelet',
});

export const actorOriginator = (type: string, name: string): Originator =>
  type === 'node-link' ? nodeOriginator(name) : systemOriginator(type);
