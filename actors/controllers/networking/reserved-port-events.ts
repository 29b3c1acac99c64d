/** Tells a Service's owner which of its ports the nodes keep for Troupe. Teams cannot read the Nodes that report them. */
import { withheldPortsOf } from '../../../networking/services/node-network-condition.js';
import { possibleWithheldPorts } from '../../../networking/services/reserved-service-ports.js';
import type { ControllerContext } from '../../../runtime/reconcile/controller.js';
import type { ViewChange, ViewSpec } from '../../../runtime/views/view.js';
import { serviceFeed } from '../../../schemas/messages/service-feeds.js';
import type { Node, ObjectMeta } from '../../../schemas/meta/object.js';

interface WithPorts {
  readonly metadata: Pick<ObjectMeta, 'namespace' | 'name' | 'uid'>;
  /** Entries such as `6443/TCP on localhost`. */
  readonly ports: readonly string[];
}

const nodesView: ViewSpec<WithPorts> = {
  type: 'nodes',
  project(node) {
    const [{ name, uid }, ports] = [node.metadata, withheldPortsOf(node as Node)];
    return ports.length > 0 ? { metadata: { name, uid }, ports } : undefined;
  },
  indexes: { port: ({ ports }) => ports },
};

const servicesView: ViewSpec<WithPorts> = {
  type: 'services',
  concerns: (_, fields) => fields['spec.type'] === 'LoadBalancer' || fields['spec.type'] === 'NodePort',
  project(service) {
    const [{ namespace, name, uid }, item] = [service.metadata, serviceFeed.project(service)];
    return item && { metadata: { namespace, name, uid }, ports: possibleWithheldPorts(item) };
  },
  indexes: { port: ({ ports }) => ports },
};

const addedPorts = ({ before, after }: ViewChange<WithPorts>): readonly string[] =>
  after?.ports.filter((port) => !before?.ports.includes(port)) ?? [];

/** Records an event when a node starts to withhold a port, or a Service starts to want one. Enqueues nothing. */
export async function reportReservedPorts({ views, events, watchChanges }: ControllerContext): Promise<void> {
  const [nodes, services] = await Promise.all([views.of(nodesView), views.of(servicesView)]);
  const warn = ({ metadata }: WithPorts, port: string): void => {
    const message = `The Service does not get ${port}, because Troupe reserves that port: choose another`;
    events.record({ apiVersion: 'v1', kind: 'Service', metadata }, 'Warning', 'PortReserved', message);
  };
  watchChanges(nodes, (change) => {
    for (const port of addedPorts(change)) for (const service of services.by('port', port)) warn(service, port);
    return [];
  });
  watchChanges(services, (change) => {
    for (const port of addedPorts(change)) if (!nodes.by('port', port).next().done) warn(change.after!, port);
    return [];
  });
}
