/** Mutations of the rules that limit what a node writes and learns, and which ports a team gets. */
import type { TestedMutation } from './tested-mutations.js';

const inModule =
  (module: string, test: string) =>
  (name: string, find: string, replace: string): TestedMutation => ({
    name: `node guards: ${name}`,
    module: `${module}.js`,
    test: `unit/${test}`,
    find,
    replace,
  });

const KEYS = 'actors/node-links/node-owned-keys';
const lists = inModule('schemas/kinds/core/node-labels', KEYS);
const api = inModule('admission/node-restriction/node-object-rule', KEYS);
const merge = inModule('actors/node-links/node-merge', KEYS);
const link = inModule('actors/node-links/node-link-actor', KEYS);
const PORTS = 'networking/services/reserved-ports';
const forwarder = inModule('server/node/container/loopback-ports', PORTS);
const hostPorts = inModule('node-agent/network/host-ports/nft-host-ports', PORTS);
const relay = inModule('node-agent/network/host-ports/loopback-relay', PORTS);
const proxy = inModule('node-agent/ingress-proxy/unavailable-addresses', PORTS);
const nodePorts = inModule(
  'networking/services/reserved-service-ports',
  'node-agent/network/services/service-follower',
);

export const nodeGuardMutations: readonly TestedMutation[] = [
  lists("a node writes the control plane's state", ", 'troupe.kubernetes.io']", ']'),
  lists('a node removes a protected key', ', ...Object.keys(previous)', ''),
  api("a kubelet writes Troupe's annotations", 'if (annotations)', 'if (false)'),
  merge("an agent writes Troupe's annotations", '!isProtectedAnnotation(key)', 'true'),
  merge("any agent attracts a machine's stacks", 'isOwnAgent &&', ''),
  merge('an agent hides its copy', 'type !== DUPLICATE_MACHINE', 'true'),
  link('a node finds any namespace', 'pod.namespace === namespace', 'true'),
  forwarder("a Service takes a stopped server's port on localhost", 'if (owner)', 'if (false)'),
  relay("a stack takes a stopped server's port", 'allowed.map', 'ports.map'),
  hostPorts('a stack hides a local server behind ::1', 'four.has(hostPort)', 'true'),
  proxy("a Gateway takes a stopped server's port", 'if (owner)', 'if (false)'),
  nodePorts("a node port takes a server's port", 'reservedNodePorts.size > 0', 'false'),
];
