/** A hub with its member links, and the real agents of modelled members, in virtual time. Tests write the Works. */
import type { ExecutionContext } from 'ava';
import { CustomNamesController } from '../../../actors/controllers/custom-types/custom-names-controller.js';
import { memberLinkDefinition } from '../../../features/federation/links/member-link-definition.js';
import { MemoryBus } from '../../../bus/memory-bus.js';
import { SerializingBus } from '../../harness/stage/serializing-bus.js';
import { relayMember } from '../../../features/federation/api/relay-member.js';
import { MemberAgent } from '../../../features/federation/member-agent/member-agent.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { SystemTurn } from '../../../runtime/process/turn.js';
import {
  CLUSTER_PROFILE_TYPE,
  type ClusterProfile,
  FEDERATION_NAMESPACE,
  isReachable,
  MULTICLUSTER_VERSION,
  profileKeyOf,
  workNamespaceOf,
} from '../../../schemas/federation/cluster-profile.js';
import { multiclusterDefinitions } from '../../../schemas/federation/multicluster-definitions.js';
import { type Manifest, type Work, WORK_TYPE, type WorkSpec } from '../../../schemas/federation/work.js';
import { MEMBER_LINK_TYPE } from '../../../schemas/messages/member-link.js';
import { settle } from '../../harness/stage/manual-clock.js';
import { emptyStage, namespaces, type Stage } from '../../harness/stage/stage.js';
import { ModelledMember } from '../../harness/stage/modelled-member.js';

const PATIENCE_MS = 300_000;
const STEP_MS = 100;

export const settings = (data: object, name = 'settings'): Manifest => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'shop' },
  data,
});

export class StagedMember {
  readonly api = new ModelledMember();
  readonly bus: SerializingBus;
  #agent: MemberAgent | undefined;
  #disconnect: (() => void) | undefined;

  constructor(
    readonly name: string,
    private readonly hub: HubStage,
  ) {
    this.bus = new SerializingBus(new MemoryBus(hub.clock));
    this.api.put({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
  }

  get profile(): ClusterProfile {
    return this.hub.stored(CLUSTER_PROFILE_TYPE, profileKeyOf(this.name))!;
  }

  work(name: string): Work | undefined {
    return this.hub.stored(WORK_TYPE, `${workNamespaceOf(this.name)}/${name}`);
  }

  /** The data of a ConfigMap in the member. */
  data(name = 'settings'): Record<string, string> | undefined {
    return this.api.find('ConfigMap', 'shop', name)?.['data'];
  }

  async put(name: string, manifest: Manifest, more: Partial<WorkSpec> = {}): Promise<void> {
    const before = this.work(name);
    const spec = { workload: { manifests: [manifest] }, ...more };
    const metadata = { name, namespace: workNamespaceOf(this.name) };
    const { client } = this.hub;
    if (before)
      await client.update(WORK_TYPE, `${metadata.namespace}/${name}`, before.metadata.uid, (work) => ({
        ...work,
        spec,
      }));
    else await client.create(WORK_TYPE, { apiVersion: MULTICLUSTER_VERSION, kind: 'Work', metadata, spec });
  }

  /** Waits for a condition of the Work's current generation, and returns its reason. */
  async reported(name: string, type: string, status = 'True'): Promise<string | undefined> {
    const find = (work = this.work(name)) =>
      work?.status?.conditions?.find(
        (one) => one.type === type && one.status === status && one['observedGeneration'] === work.metadata.generation,
      );
    await this.hub.until(() => find());
    return find()!.reason;
  }

  restartAgent(): void {
    this.stopAgent();
    const ports = { clock: this.hub.clock, random: new SystemRandom(), turn: new SystemTurn(), logger: silentLogger };
    this.#agent = new MemberAgent({ name: this.name, bus: this.bus, api: this.api, ...ports });
    this.#agent.start();
  }

  stopAgent(): void {
    this.#agent?.stop();
  }

  connect(): void {
    this.disconnect();
    this.#disconnect = relayMember(this.name, this.bus, this.hub.stage.bus, () => this.hub.clock.monotonic());
  }

  disconnect(): void {
    this.#disconnect?.();
  }
}

export class HubStage {
  stage: Stage = emptyStage();
  readonly clock = this.stage.clock;
  readonly #members: StagedMember[] = [];

  static async start(t: ExecutionContext): Promise<HubStage> {
    const hub = new HubStage();
    t.teardown(() => {
      for (const member of hub.#members) member.stopAgent();
      hub.stage.controlPlane.stop();
    });
    await hub.#run();
    await hub.stage.controlPlane.ensure([
      ...namespaces(FEDERATION_NAMESPACE),
      ...structuredClone(multiclusterDefinitions),
    ]);
    const { kinds, caches } = hub.stage.controlPlane;
    await hub.until(() =>
      [CLUSTER_PROFILE_TYPE, WORK_TYPE].every((type) => kinds.customType(type)?.served.length && caches.loaded(type)),
    );
    return hub;
  }

  get client() {
    return this.stage.controlPlane.clientFor('test');
  }

  stored<T>(type: string, key: string): T | undefined {
    return this.stage.controlPlane.caches.loaded(type)?.get(key)?.object as T | undefined;
  }

  /** Changes with every commit to a ClusterProfile or a Work. */
  commits(): string {
    const { caches } = this.stage.controlPlane;
    const entries = [CLUSTER_PROFILE_TYPE, WORK_TYPE].flatMap((type) => caches.loaded(type)!.list());
    return entries.map(({ resourceVersion }) => resourceVersion).join();
  }

  async join(name: string): Promise<StagedMember> {
    await this.stage.controlPlane.ensure(namespaces(workNamespaceOf(name)));
    await this.client.create(CLUSTER_PROFILE_TYPE, {
      apiVersion: MULTICLUSTER_VERSION,
      kind: 'ClusterProfile',
      metadata: { name, namespace: FEDERATION_NAMESPACE },
      spec: { clusterManager: { name: 'troupe' } },
    });
    const member = new StagedMember(name, this);
    this.#members.push(member);
    member.connect();
    member.restartAgent();
    await this.until(() => isReachable(member.profile));
    return member;
  }

  async restart(backup = this.stage.store.backup()): Promise<void> {
    this.stage.controlPlane.stop();
    this.stage.store.restore(backup, 'restored');
    this.stage = emptyStage({ after: this.stage });
    await this.#run();
    for (const member of this.#members) member.connect();
  }

  async until(holds: () => unknown): Promise<void> {
    for (const endMs = this.clock.monotonic() + PATIENCE_MS; !holds(); await this.clock.advance(STEP_MS)) {
      if (this.clock.monotonic() > endMs) throw new Error(`timed out waiting for ${holds.toString()}`);
      for (let i = 0; i < 3; i++) await settle();
    }
  }

  async wait(ms: number): Promise<void> {
    const endMs = this.clock.monotonic() + ms;
    while (this.clock.monotonic() < endMs) await this.clock.advance(1_000);
  }

  async #run(): Promise<void> {
    await import('../../../features/federation/links/member-link.js'); // Loading takes real time.
    const { controlPlane } = this.stage;
    await controlPlane.start([MEMBER_LINK_TYPE]);
    await controlPlane.run([memberLinkDefinition(controlPlane.caches)], [new CustomNamesController()]);
  }
}
