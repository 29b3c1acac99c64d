/** What the users and the operator of a simulated federation can do and expect. */
import { sleep } from '../../../runtime/process/clock.js';
import {
  CLUSTER_PROFILE_TYPE,
  type ClusterProfile,
  FEDERATION_NAMESPACE,
  isHeld,
  isReachable,
  MULTICLUSTER_VERSION,
  profileKeyOf,
  workNamespaceOf,
} from '../../../schemas/federation/cluster-profile.js';
import { multiclusterDefinitions } from '../../../schemas/federation/multicluster-definitions.js';
import { placementDefinitions } from '../../../schemas/federation/placement-definitions.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { Condition, KubeObject } from '../../../schemas/meta/object.js';
import { requestOf } from '../../../simulator/cluster/request-of.js';
import { responseObject } from '../../../simulator/cluster/response-object.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { World } from '../../../simulator/world/world.js';
import { FederationAudit, INCARNATION, isRolledOut } from './federation-audit.js';
import { type HubBackup, SimHub } from './sim-hub.js';
import { NAMESPACE, SimMember } from './sim-member.js';

export const PROFILES = `/apis/${MULTICLUSTER_VERSION}/namespaces/${FEDERATION_NAMESPACE}/clusterprofiles`;
const PATIENCE_MS = 240_000;
const RETRIES_MAX = 1_000;

export const KINDS = {
  Deployment: ['apps/v1', 'deployments.apps'],
  StatefulSet: ['apps/v1', 'statefulsets.apps'],
  Job: ['batch/v1', 'jobs.batch'],
  CronJob: ['batch/v1', 'cronjobs.batch'],
  ConfigMap: ['v1', 'configmaps'],
  Secret: ['v1', 'secrets'],
  ServiceAccount: ['v1', 'serviceaccounts'],
  Service: ['v1', 'services'],
  PersistentVolumeClaim: ['v1', 'persistentvolumeclaims'],
  HorizontalPodAutoscaler: ['autoscaling/v2', 'horizontalpodautoscalers.autoscaling'],
  ResourceQuota: ['v1', 'resourcequotas'],
  NetworkPolicy: ['networking.k8s.io/v1', 'networkpolicies.networking.k8s.io'],
  Pool: ['example.com/v1', 'pools.example.com'],
  Placement: ['troupe.dev/v1', 'placements.troupe.dev'],
} as const;

export type Kind = keyof typeof KINDS;

export const pathOf = (kind: Kind, [version, type] = KINDS[kind]) =>
  `/${version === 'v1' ? 'api' : 'apis'}/${version}/namespaces/${NAMESPACE}/${type.split('.')[0]}`;

const containersOf = (image: string, cpu: boolean) => [
  { name: 'app', image, ...(cpu && { resources: { requests: { cpu: '1' } } }) },
];

export class FederationStory {
  readonly hub: SimHub;
  readonly audit: FederationAudit;
  readonly random: SeededRandom;
  readonly members: SimMember[] = [];
  readonly faults = new Map<string, number>();
  #created = 0;

  constructor(readonly world: World) {
    this.hub = new SimHub(world);
    this.audit = new FederationAudit(this.hub);
    this.random = world.random('story');
  }

  count(fault: string): void {
    this.faults.set(fault, (this.faults.get(fault) ?? 0) + 1);
    this.world.trace.add(`fault: ${fault}`);
  }

  sleep(ms: number): Promise<void> {
    return sleep(this.world.nature.clock, ms);
  }

  async define(definitions: readonly KubeObject[]): Promise<void> {
    for (const definition of definitions)
      await this.request('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
        ...definition,
        metadata: { name: definition.metadata.name, annotations: definition.metadata.annotations },
      });
  }

  async start(): Promise<void> {
    await this.define([...multiclusterDefinitions, ...placementDefinitions]);
    await this.request('POST', '/api/v1/namespaces', { metadata: { name: FEDERATION_NAMESPACE } });
    await this.request('POST', '/api/v1/namespaces', {
      metadata: { name: NAMESPACE, labels: { 'troupe.dev/federated': 'true' } },
    });
  }

  /** Joins one member for each set of labels. They are named a, b, c…, and have that name as the label `name`. */
  async join<const L extends readonly object[]>(cpus: number, ...labels: L): Promise<{ [I in keyof L]: SimMember }> {
    const joined: SimMember[] = [];
    for (const own of labels) {
      const name = String.fromCharCode(97 + this.members.length);
      await this.request('POST', '/api/v1/namespaces', { metadata: { name: workNamespaceOf(name) } });
      const profile = { metadata: { name, labels: { ...own, name } }, spec: { clusterManager: { name: 'troupe' } } };
      await this.request('POST', PROFILES, { apiVersion: MULTICLUSTER_VERSION, kind: 'ClusterProfile', ...profile });
      const member = new SimMember(name, this.hub);
      member.workloads.setCpus(cpus);
      member.restartAgent();
      this.audit.follow(member);
      this.members.push(member);
      joined.push(member);
    }
    await this.until('members join', () => joined.every((member) => isReachable(this.profile(member))));
    return joined as { [I in keyof L]: SimMember };
  }

  /** Retries until the hub has answered. A create or delete that has already happened counts as done. */
  async request(method: string, path: string, body?: object): Promise<void> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    let last = 'no response';
    for (let tries = 0; tries < RETRIES_MAX; tries++, await this.sleep(200)) {
      const process = this.hub.serving;
      if (!process) continue;
      const died = new Promise<undefined>((resolve) => process.life.onDeath(() => resolve(undefined)));
      const response = await Promise.race([died, process.gateway!.server.handle(requestOf(method, path, body, type))]);
      if (!response) continue;
      if (response.status < 300 || response.status === (method === 'POST' ? 409 : 404)) return;
      last = `${response.status} ${responseObject(response)['message']}`;
    }
    throw new Error(`failed to ${method} ${path}: ${last}`);
  }

  create(kind: Kind, name: string, content: object): Promise<void> {
    return this.request('POST', pathOf(kind), {
      apiVersion: KINDS[kind][0],
      kind,
      metadata: { name, labels: { app: name }, annotations: { [INCARNATION]: String(++this.#created) } },
      ...content,
    });
  }

  patch(kind: Kind, name: string, patch: object): Promise<void> {
    return this.request('PATCH', `${pathOf(kind)}/${name}`, patch);
  }

  remove(kind: Kind, name: string): Promise<void> {
    return this.request('DELETE', `${pathOf(kind)}/${name}`, { propagationPolicy: 'Background' });
  }

  place(spec: object, name = 'default'): Promise<void> {
    return this.create('Placement', name, { spec });
  }

  /** Each pod needs one CPU, unless `cpu` is false. `more` is added to the spec, and its `volumes` to the pods'. */
  run(
    kind: 'Deployment' | 'StatefulSet' | 'Job',
    name: string,
    replicas = 1,
    cpu = true,
    { volumes, ...more }: Record<string, unknown> = {},
  ): Promise<void> {
    const [labels, containers] = [{ app: name }, containersOf('v1', cpu)];
    const template = {
      metadata: { labels },
      spec: { containers, volumes, ...(kind === 'Job' && { restartPolicy: 'Never' }) },
    };
    return this.create(kind, name, {
      spec: { template, ...more, ...(kind !== 'Job' && { replicas, selector: { matchLabels: labels } }) },
    });
  }

  setImage(name: string, image: string, cpu = true): Promise<void> {
    return this.patch('Deployment', name, { spec: { template: { spec: { containers: containersOf(image, cpu) } } } });
  }

  annotate({ name }: SimMember, annotations: object): Promise<void> {
    return this.request('PATCH', `${PROFILES}/${name}`, { metadata: { annotations } });
  }

  /** Lets the restored hub overrule each member that is held. */
  async resume(): Promise<void> {
    for (const member of this.members.filter((one) => isHeld(this.profile(one)))) {
      this.count('member overruled');
      this.audit.isOverruled = true;
      await this.annotate(member, { 'troupe.dev/accept-restore': this.profile(member).status!.heldAt });
    }
  }

  async restore(backup: HubBackup): Promise<void> {
    await this.until('the hub restarts', () => this.hub.serving);
    this.count('hub restored');
    const downMs = Math.max(70_000, this.hub.restoreDelayMs);
    this.hub.crash(downMs, backup);
    await this.sleep(downMs);
    await this.until('the hub restarts', () => this.hub.serving);
  }

  get(kind: Kind, name: string): KubeObject | undefined {
    return this.hub.get(KINDS[kind][1], `${NAMESPACE}/${name}`);
  }

  condition(kind: Kind, name: string, type: string): Condition | undefined {
    return this.get(kind, name)?.['status']?.conditions?.find((one: Condition) => one.type === type);
  }

  profile({ name }: SimMember): ClusterProfile {
    return this.hub.get(CLUSTER_PROFILE_TYPE, profileKeyOf(name)) as ClusterProfile;
  }

  /** A workload's running pods in each member. */
  running(name: string, image?: string): number[] {
    return this.members.map((member) => member.running(name, image));
  }

  total(name: string, image?: string): number {
    return this.running(name, image).reduce((a, b) => a + b, 0);
  }

  /** Cuts the members' links, and waits until the hub has noticed. */
  async cut(...members: readonly SimMember[]): Promise<void> {
    for (const member of members) member.isCut = true;
    this.count('link cut');
    await this.until('a silent member becomes unreachable', () =>
      members.every((one) => !isReachable(this.profile(one))),
    );
  }

  async until(rule: string, holds: () => unknown, patienceMs = PATIENCE_MS): Promise<void> {
    for (const endMs = this.world.elapsedMs + patienceMs; !holds(); await this.sleep(250))
      if (this.world.elapsedMs > endMs) return this.#broken(rule, `timed out waiting for ${holds.toString()}`);
  }

  untilRunning(rule: string, name: string, expected: readonly number[], image?: string): Promise<void> {
    return this.until(rule, () => deepEqual(this.running(name, image), expected));
  }

  rolledOut(name: string): Promise<void> {
    return this.until('a rollout that has finished is reported', () => isRolledOut(this.get('Deployment', name)!));
  }

  /** Checks every 250 ms. */
  async holdsFor(ms: number, rule: string, holds: () => unknown): Promise<void> {
    for (const endMs = this.world.elapsedMs + ms; this.world.elapsedMs < endMs; await this.sleep(250))
      if (!holds()) return this.#broken(rule, `no longer true: ${holds.toString()}`);
  }

  expect(rule: string, actual: unknown, expected: unknown): void {
    if (!deepEqual(actual, expected))
      this.#broken(rule, `${JSON.stringify(actual)} instead of ${JSON.stringify(expected)}`);
  }

  #broken(rule: string, detail: string): void {
    const pods = this.members.map(
      ({ name, api }) =>
        `${name}: ${api
          .all('Pod')
          .map(({ metadata }) => metadata.name)
          .join(' ')}`,
    );
    this.world.broken(rule, `${detail.replaceAll(/\s+/g, ' ')}; ${pods.join('; ')}`);
  }
}
