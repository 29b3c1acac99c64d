/** Gives a modelled member what multi-cluster Services need: a node, Services with addresses, and a modelled gateway. */
import type {
  GatewayRules,
  ServiceGateway,
} from '../../../features/federation/member-agent/services/service-gateway.js';
import { SERVICE_EXPORT_TYPE, SERVICES_VERSION } from '../../../schemas/multicluster/multicluster-service.js';
import type { Manifest } from '../../../schemas/federation/work.js';
import { formatTime } from '../../../schemas/meta/time.js';
import type { Condition, KubeObject } from '../../../schemas/meta/object.js';
import type { FederationStory } from './federation-story.js';
import type { SimMember } from './sim-member.js';

export const APPS = 'apps';
const PORT = { name: 'http', protocol: 'TCP', port: 80 };

const refOf = (apiVersion: string, kind: string, name: string) => ({
  apiVersion,
  kind,
  metadata: { name, namespace: APPS },
});
const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: APPS } };

class ServiceMember {
  /** Other members cannot reach the gateway. */
  isBlocked = false;
  /** The Services that a user has ever withdrawn here, and `*` if the operator has restricted or removed the member. */
  readonly withdrawn = new Set<string>();
  readonly #exported = new Set<string>();
  #rules: GatewayRules | undefined;
  #isServing = false;
  #keys = 0;

  constructor(
    readonly member: SimMember,
    private readonly story: FederationStory,
    private readonly all: readonly ServiceMember[],
    /** The second byte of its pod range. */
    private readonly subnet: number,
  ) {
    const { api } = member;
    const status = { addresses: [{ type: 'InternalIP', address: `192.0.2.${all.length + 1}` }] };
    api.put({
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: 'gate' },
      spec: { podCIDRs: [`10.${subnet}.0.0/24`] },
      status,
    });
    api.put({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: SERVICE_EXPORT_TYPE },
    });
    const apply = api.apply.bind(api);
    api.apply = (manifest, options) => apply(manifest.kind === 'Service' ? allocated(manifest) : manifest, options);
    this.addNamespace();
    member.onChange.push(
      (object, before) => (object ?? before)?.kind === 'ServiceImport' && this.#audit(object, before),
    );
    member.openGateway = async (rules) => this.#open(rules);
    member.restartAgent();
  }

  get name(): string {
    return this.member.name;
  }

  addNamespace(): void {
    this.member.api.put(namespace);
  }

  removeNamespace(): void {
    const { api } = this.member;
    api.remove(namespace);
    for (const object of ['ServiceImport', 'Service', 'EndpointSlice'].flatMap((kind) => api.all(kind)))
      if (object.metadata.namespace === APPS) api.remove(object);
  }

  putService(name: string, spec: object = {}): void {
    this.member.api.put({ ...refOf('v1', 'Service', name), spec: { ports: [PORT], ...spec } });
    this.setReady(name, true);
  }

  removeService(name: string): void {
    this.withdrawn.add(name);
    this.member.api.remove(refOf('v1', 'Service', name));
  }

  setReady(name: string, ready: boolean): void {
    const { metadata, ...ref } = refOf('discovery.k8s.io/v1', 'EndpointSlice', name);
    const endpoints = [{ addresses: [`10.${this.subnet}.0.5`], conditions: { ready } }];
    const labels = { 'kubernetes.io/service-name': name };
    this.member.api.put({ ...ref, metadata: { ...metadata, labels }, addressType: 'IPv4', ports: [PORT], endpoints });
  }

  export(name: string, spec: object = {}): void {
    const { metadata, ...ref } = refOf(SERVICES_VERSION, 'ServiceExport', name);
    this.#exported.add(name);
    this.putService(name, spec);
    this.member.api.put({
      ...ref,
      metadata: { ...metadata, creationTimestamp: formatTime(this.story.world.nature.clock.now()) },
    });
  }

  unexport(name: string): void {
    this.withdrawn.add(name);
    this.member.api.remove(refOf(SERVICES_VERSION, 'ServiceExport', name));
  }

  find(kind: string, name: string): KubeObject | undefined {
    return this.member.api.find(kind, APPS, name);
  }

  reason(kind: 'ServiceExport' | 'ServiceImport', name: string, type: string): string | undefined {
    return this.find(kind, name)?.['status']?.conditions.find((one: Condition) => one.type === type)?.reason;
  }

  /** The names of the clusters that export the Service, according to its import. */
  sources(name: string): string {
    return clustersOf(this.find('ServiceImport', name)).join('');
  }

  /** The names of the clusters that get the import's traffic. */
  inUse(name: string): string {
    const slices = this.member.api.all('EndpointSlice').filter(({ endpoints }) => endpoints.length > 0);
    const labels = slices.map(({ metadata }) => metadata.labels ?? {});
    return labels
      .flatMap((one) =>
        one['troupe.dev/service-import'] === name ? [one['multicluster.kubernetes.io/source-cluster']!] : [],
      )
      .sort()
      .join('');
  }

  /** Whether the other member's gateway would connect this one to the Service, whatever this one has imported. */
  mayReach(other: ServiceMember, name: string): boolean {
    const target = { ...PORT, service: `${APPS}/${name}` };
    return (other.#rules?.backendsFor(this.#rules!.key().fingerprint, target, '').length ?? 0) > 0;
  }

  #open(rules: GatewayRules): ServiceGateway {
    this.#rules = rules;
    this.#isServing = false;
    return {
      newKey: () => ({ certificatePem: 'public', keyPem: 'private', fingerprint: `${this.name}${++this.#keys}` }),
      addressToward: async (node) => node,
      serve: async () => {
        this.#isServing = true;
        return 61_000;
      },
      listen: async (_, __, targets) => targets.map((___, index) => 62_000 + index),
      probe: async ({ fingerprint }) => {
        const peer = this.all.find((one) => one.#isServing && one.#rules!.key().fingerprint === fingerprint);
        if (!peer || peer.isBlocked || !peer.#rules!.isPeer(rules.key().fingerprint)) throw new Error('refused');
        return peer.#rules!.readyFor(rules.key().fingerprint);
      },
      enforce() {},
      close: () => (this.#isServing &&= this.#rules !== rules),
    };
  }

  #audit(object: KubeObject | undefined, before: KubeObject | undefined): void {
    const { name } = (object ?? before)!.metadata;
    const [is, was] = [clustersOf(object), clustersOf(before)];
    const isRestricted = this.withdrawn.has('*') || !this.member.api.find('Namespace', undefined, APPS);
    for (const other of this.all) {
      const about = `${other.name}'s ${name} in ${this.name}`;
      if (is.includes(other.name) && !other.#exported.has(name))
        this.story.world.broken('a member exports only as itself', about);
      const isWithdrawn = isRestricted || other.withdrawn.has(name) || other.withdrawn.has('*');
      if (was.includes(other.name) && !is.includes(other.name) && !isWithdrawn)
        this.story.world.broken('only a user withdraws an imported Service', about);
    }
  }
}

const clustersOf = (object: KubeObject | undefined): string[] =>
  (object?.['status']?.clusters ?? []).map(({ cluster }: { cluster: string }) => cluster);

function allocated(service: Manifest): Manifest {
  const spec = service['spec'] as { type: string; clusterIP?: string; ports: object[] };
  const { clusterIP = '10.96.0.9' } = spec;
  const ports = spec.type === 'NodePort' ? spec.ports.map((port) => ({ ...port, nodePort: 30_000 })) : spec.ports;
  return { ...service, spec: { ...spec, ports, clusterIP, clusterIPs: [clusterIP] } };
}

/** Joins one member for each pod range. */
export async function joinWithServices<const S extends readonly number[]>(story: FederationStory, ...subnets: S) {
  const all: ServiceMember[] = [];
  for (const [index, member] of (await story.join(0, ...subnets.map(() => ({})))).entries())
    all.push(new ServiceMember(member, story, all, subnets[index]!));
  return all as { [I in keyof S]: ServiceMember };
}
