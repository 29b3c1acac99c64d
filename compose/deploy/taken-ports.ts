/**
 * Finds the ports that a deployment would publish although something else does. The scheduler, the load balancer and the
 * node each report conflicts of their own kind. But nothing compares a host port with a load balancer, or with the
 * rules of another cluster on the machine, so both would be ready and one would get the other's traffic.
 */
import { connect } from 'node:net';
import { ignoring } from '../../client/server-error.js';
import { ignoreTimeout, Pending, waitFor } from '../../client/wait-for.js';
import { announcerOf } from '../../schemas/addresses/balancer-pool.js';
import type { KubeObject, Service } from '../../schemas/meta/object.js';
import { stackOf } from '../../schemas/stacks/stack-labels.js';
import type { Manifest, PublishedPort } from '../convert/conversion.js';
import type { DeployPorts } from './deploy-stack.js';
import { listOtherStacks } from './other-projects.js';
import type { Plan } from './plan.js';
import type { StackApi } from './stack-api.js';
import { belongsTo, serviceOf } from './stack-objects.js';
import type { Survey } from './survey.js';
import { isIngress } from './taken-domains.js';
import { entrancesOf } from './tied-services.js';

/** Each may take a second to confirm, and a service can publish a thousand ports. */
const CONFLICTS_MAX = 5;
const CONNECT_MS = 1_000;
/** A stack that was just removed keeps its ports for a moment. */
const RELEASE_MS = 1_000;
/** The ingress proxy may listen there on localhost. */
const PROXY_PORTS: readonly number[] = [80, 443];

type Machine = Pick<DeployPorts, 'listWildcardPorts'>;

interface Deployment {
  readonly stack: string;
  readonly plan: Plan;
  readonly survey: Survey;
}

interface WantedPort extends PublishedPort {
  readonly service: string;
  readonly published: number;
  /** Such as `8080/TCP`. */
  readonly name: string;
}

interface Holder {
  readonly via: PublishedPort['via'];
  readonly ports: readonly string[];
  readonly description: string;
}

/** Returns a sentence for each conflict. Ports that the stack already publishes cause no request. */
export async function findTakenPorts(
  api: StackApi,
  { stack, plan, survey }: Deployment,
  machine: Machine,
): Promise<string[]> {
  const own = survey.objects.filter((object) => belongsTo(stack, object));
  const published = new Set(own.flatMap(entrancesOf));
  const added = wantedPortsOf(plan).filter(({ name }) => !published.has(name));
  if (added.length === 0) return [];
  const [balancers, workloads] = await Promise.all([listBalancers(api), listOtherStacks(api, stack)]);
  const hasPool = balancers.some((service) => announcerOf(service) !== undefined);
  const holders = [...balancers.filter(isOnNodes).map(toBalancerHolder), ...workloads.filter(runs).map(toHostHolder)];
  const isLocal = survey.cluster.nodeCount === 1 && survey.cluster.localNode !== undefined;
  const findConflict = async (port: WantedPort): Promise<string | undefined> => {
    const holder = holders.find(({ ports }) => ports.includes(port.name));
    if (holder) return holder.via === port.via || isLoopback(port) ? undefined : holder.description;
    const mayBeProxy = PROXY_PORTS.includes(port.published) && (port.via === 'LoadBalancer' || own.some(isIngress));
    return isLocal && !mayBeProxy && (await isServedLocally(port, machine)) ? 'another cluster or program' : undefined;
  };
  const conflicts: string[] = [];
  for (const port of added.filter(({ via }) => via === 'hostPort' || !hasPool)) {
    const holder = await findConflict(port);
    if (holder) conflicts.push(`port ${port.name} of service ${port.service} is already in use by ${holder}`);
    if (conflicts.length >= CONFLICTS_MAX) break;
  }
  return conflicts;
}

const isLoopback = ({ hostIP = '' }: PublishedPort): boolean => hostIP.startsWith('127.') || hostIP === '::1';

const runs = (workload: Manifest | KubeObject): boolean => (workload as KubeObject)['spec'].replicas !== 0;

function wantedPortsOf({ services }: Plan): WantedPort[] {
  return services
    .filter(({ workload }) => runs(workload))
    .flatMap(({ name: service, ports }) =>
      ports.flatMap(({ published, ...port }) =>
        published === undefined ? [] : { ...port, service, published, name: `${published}/${port.protocol}` },
      ),
    );
}

async function listBalancers(api: StackApi): Promise<readonly Service[]> {
  const query = { fieldSelector: 'spec.type=LoadBalancer' };
  const list = await api.in(undefined).list('Service', query).catch(ignoring(403));
  return (list?.items ?? []) as readonly Service[];
}

const isOnNodes = (service: Service): boolean =>
  announcerOf(service) === undefined &&
  (service.status?.loadBalancer?.ingress ?? []).some(({ ipMode }) => ipMode === 'Proxy');

const toBalancerHolder = (service: Service): Holder => ({
  via: 'LoadBalancer',
  ports: entrancesOf({ ...service, kind: 'Service' }),
  description: `Service ${service.metadata.namespace}/${service.metadata.name}`,
});

const toHostHolder = (workload: KubeObject): Holder => ({
  via: 'hostPort',
  ports: entrancesOf(workload),
  description: `service ${serviceOf(workload)} of stack ${stackOf(workload)}`,
});

/** Leaves out a process that listens on all addresses, which the node reports and waits for. */
async function isServedLocally({ protocol, published, hostIP, name }: WantedPort, machine: Machine): Promise<boolean> {
  if (protocol !== 'TCP' || (hostIP !== undefined && hostIP !== '127.0.0.1')) return false;
  if (!(await acceptsConnection(published)) || (await machine.listWildcardPorts()).has(name)) return false;
  const isReleased = await waitFor({ deadlineMs: RELEASE_MS, intervalMs: RELEASE_MS }, async () =>
    (await acceptsConnection(published)) ? new Pending() : true,
  ).catch(ignoreTimeout);
  return !isReleased;
}

function acceptsConnection(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port, timeout: CONNECT_MS });
    const end = (isAccepted: boolean): void => {
      socket.destroy();
      resolve(isAccepted);
    };
    socket.on('connect', () => end(true));
    socket.on('timeout', () => end(false));
    socket.on('error', () => end(false));
  });
}
