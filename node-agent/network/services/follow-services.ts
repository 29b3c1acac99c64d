/** Keeps a node's Service rules, health checks, load balancer addresses and firewall in step with the control plane. */
import { lookup } from 'node:dns/promises';
import type { NodeNetworkContext } from '../../../networking/services/frontends.js';
import type { FeedSubscriptions } from '../../feeds/feed-subscriptions.js';
import { announceOnDemand } from '../balancers/announce-on-demand.js';
import type { NodeFirewall } from '../firewall/node-firewall.js';
import { HealthChecks } from './health-checks.js';
import { listeningPorts } from './listening-ports.js';
import { MachinePorts } from './machine-ports.js';
import { ServiceFollower, type ServiceFollowerDependencies } from './service-follower.js';
import { StaleFlows } from './stale-flows.js';
import { ControlPlanePorts } from './control-plane-ports.js';

interface Dependencies extends Pick<ServiceFollowerDependencies, 'rules' | 'clock' | 'logger' | 'metrics'> {
  readonly feeds: Pick<FeedSubscriptions, 'subscribe' | 'onAnswered'>;
  readonly location: NodeNetworkContext;
  readonly firewall: Pick<NodeFirewall, 'update'>;
  /** Receives the Service ports on which processes of the machine listen. */
  readonly onConflictsChanged: (taken: readonly string[]) => void;
}

const resolve = async (name: string): Promise<string[]> =>
  (await lookup(name, { all: true })).map(({ address }) => address);

export function followServices(deps: Dependencies): ServiceFollower {
  const { location, firewall, onConflictsChanged } = deps;
  const { controlPlane } = location;
  const onChange = (): void => void firewall.update({ healthChecks: checks.endpoints });
  const checks = new HealthChecks({ ...deps, onChange });
  location.onAddressChange?.(() => checks.listenAgain());
  const follower = new ServiceFollower({
    ...deps,
    context: location,
    ports: new MachinePorts({
      get addresses() {
        return location.addresses;
      },
      reserved: location.reserved,
      listening: () => listeningPorts(location.addresses),
      onConflictsChanged,
    }),
    controlPlane: new ControlPlanePorts(deps.clock, controlPlane, resolve),
    checks,
    onExposed: (frontends) => void firewall.update({ frontends, healthChecks: checks.endpoints }),
    flows: new StaleFlows(deps.clock, deps.logger),
  });
  announceOnDemand(deps);
  return follower;
}
