/**
 * Models the Service rules of a simulated node as a table that outlives its agent, and checks that each address is
 * routed as Kubernetes specifies.
 */
import type { MachinePortsDependencies } from '../../node-agent/network/services/machine-ports.js';
import type { ServiceRules } from '../../node-agent/network/services/service-rules.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { frontendName } from '../../networking/services/frontend-claims.js';
import type { Frontend } from '../../networking/services/frontends.js';
import {
  type GeneratedCluster,
  type GeneratedService,
  type GeneratedSlice,
  NODE_ADDRESS,
} from '../harness/service-model/generated-services.js';
import { expected, type Question } from '../harness/service-model/slow-model.js';

export class ModelledRules implements ServiceRules {
  readonly fronts = new Map<string, Frontend>();

  async load(fronts: readonly Frontend[]): Promise<void> {
    this.fronts.clear();
    await this.change(fronts, []);
  }

  async change(fronts: readonly Frontend[], gone: readonly Frontend[]): Promise<void> {
    for (const front of fronts) this.fronts.set(frontendName(front), front);
    for (const front of gone) this.fronts.delete(frontendName(front));
  }

  async setBridged(): Promise<void> {}
  async setRemotePodRanges(): Promise<void> {}
  async setMachines(): Promise<void> {}
  async check(): Promise<void> {}
  close(): void {}
}

/** A machine on which no process listens on any port. */
export const noListeners = (address: string): MachinePortsDependencies => ({
  addresses: [address],
  listening: async () => new Set(),
  onConflictsChanged() {},
});

export interface JudgedServices {
  readonly name: string;
  readonly address: string;
  readonly rules: ModelledRules;
}

/** `all` returns the stored objects of a type. */
export function* serviceProblems(machine: JudgedServices, all: (type: string) => KubeObject[]): Iterable<string> {
  const cluster = clusterSeenFrom(machine, all);
  const asked = new Set<string>();
  for (const question of questionsOf(cluster)) {
    const address = question.address === NODE_ADDRESS ? machine.address : question.address;
    const name = frontendName({ address, protocol: 'TCP', port: question.port });
    asked.add(name);
    const [wanted, led] = [String(expected(cluster, question)), answerOf(machine.rules.fronts.get(name), question)];
    if (wanted !== led) yield `machine ${machine.name} leads ${name} from ${question.from} to ${led}, not ${wanted}`;
  }
  for (const name of machine.rules.fronts.keys())
    if (!asked.has(name)) yield `machine ${machine.name} routes ${name}, which no Service has`;
}

function answerOf(front: Frontend | undefined, { from }: Question): string {
  if (!front) return 'nowhere';
  const ends = (from === 'inside' && front.endsFromInside) || front.ends;
  if (ends.length === 0) return front.whenEmpty === 'drop' ? 'dropped' : 'refused';
  return String(ends.map(({ address, port }) => `${address}:${port}`).sort());
}

/** Converts the objects for the reference model, which has one local node, `a`, at a fixed address. */
function clusterSeenFrom({ name, address }: JudgedServices, all: (type: string) => KubeObject[]): GeneratedCluster {
  const services = all('services').flatMap(({ metadata, spec, status }): GeneratedService[] => {
    if (spec.type === 'ExternalName') return [];
    const ingress = (status?.loadBalancer?.ingress ?? []) as GeneratedService['ingress'];
    const key = `${metadata.namespace}/${metadata.name}`;
    const ports = spec.ports.map((port: object) => ({ name: '', ...port }));
    const usual = { externalIPs: [], loadBalancerSourceRanges: [], internalTrafficPolicy: 'Cluster' };
    return [
      {
        name: key,
        spec: { ...usual, externalTrafficPolicy: 'Cluster', ...spec, ports },
        ingress: ingress.map((one) => (one.ip === address ? { ...one, ip: NODE_ADDRESS } : one)),
      },
    ];
  });
  const slices = all('endpointslices.discovery.k8s.io').map(({ metadata, ports, endpoints }): GeneratedSlice => {
    const isLocal = (end: GeneratedSlice['endpoints'][number]) => end.nodeName === name;
    // Skips loopback addresses: another machine's is unreachable, and this machine's is not a pod's.
    const reached = ((endpoints ?? []) as GeneratedSlice['endpoints']).filter(
      (end) => !end.addresses[0].startsWith('127.'),
    );
    return {
      service: `${metadata.namespace}/${metadata.labels?.['kubernetes.io/service-name']}`,
      ports: (ports ?? []).map((port: object) => ({ name: '', ...port })),
      endpoints: reached.map((end) => ({ ...end, nodeName: isLocal(end) ? 'a' : 'b' })),
    };
  });
  return { services, slices, zone: '' };
}

function questionsOf({ services }: GeneratedCluster): Question[] {
  const inside = { from: 'inside', source: '' } as const;
  const ways = [inside, { from: 'outside', source: '' } as const];
  return services.flatMap(({ spec, ingress }) =>
    spec.ports.flatMap(({ port, nodePort }) => [
      ...spec.clusterIPs.filter((ip) => ip !== 'None').map((address) => ({ ...inside, address, port })),
      ...ways.flatMap((way) => [
        ...(nodePort ? [{ ...way, address: NODE_ADDRESS, port: nodePort }] : []),
        ...(ingress.some(({ ip }) => ip === NODE_ADDRESS) ? [{ ...way, address: NODE_ADDRESS, port }] : []),
      ]),
    ]),
  );
}
