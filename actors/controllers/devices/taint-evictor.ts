/**
 * Kubernetes' device-taint-eviction-controller: evicts the pods whose devices have a NoExecute taint that their claims
 * do not tolerate, and reports that in each DeviceTaintRule. A key names a claim or, without a namespace, a rule.
 */
import type { IDeviceTaint, IDeviceTaintRule, IResourceSliceSpec } from '../../../schemas/api/resource-v1.js';
import { RESOURCE_SLICES, TAINT_RULES } from '../../../schemas/kinds/devices/claims-of-pod.js';
import { type DeviceName, ruleSelects } from '../../../schemas/kinds/devices/device-taints.js';
import type { ResourceClaim } from '../../../schemas/kinds/devices/resource-claim.js';
import { setCondition } from '../../../schemas/meta/conditions.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { type KubeObject, keyOfObject, type ObjectKey, type Pod } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { again, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { inBatches } from '../in-batches.js';
import { unlessGone } from '../write-errors.js';
import { claimPodsView, claimsView, consumersOf, isDone } from './claim-views.js';
import { evictionTimeOf, NEVER } from './eviction-time.js';
import { EVICTION_CONDITION, evictionCondition } from './rule-condition.js';

type Rule = KubeObject & Pick<IDeviceTaintRule, 'spec' | 'status'>;

/** A rule's status covers all claims, so it is computed at most this often. */
const STATUS_INTERVAL_MS = 2_000;

const poolOf = ({ driver, pool }: IResourceSliceSpec): string => `${driver}/${pool.name}`;

const slicesView: ViewSpec<IResourceSliceSpec> = {
  type: RESOURCE_SLICES,
  project: ({ spec }) => spec as IResourceSliceSpec,
  indexes: { pool: (slice) => [poolOf(slice)] },
};

const rulesView: ViewSpec<Rule> = { type: TAINT_RULES, project: (rule) => rule as Rule };

export class TaintEvictor {
  private constructor(
    private readonly context: ControllerContext,
    private readonly claims: View<ResourceClaim>,
    private readonly pods: View<Pod>,
    private readonly slices: View<IResourceSliceSpec>,
    private readonly rules: View<Rule>,
  ) {}

  static async start(context: ControllerContext): Promise<TaintEvictor> {
    const { views } = context;
    const [claims, pods, slices, rules] = await Promise.all([
      views.of(claimsView),
      views.of(claimPodsView),
      views.of(slicesView),
      views.of(rulesView),
    ]);
    context.watch(claims, ({ status }, key) => (status?.reservedFor ? [key] : []));
    context.watch(slices, (slice) => [...claims.by('pool', poolOf(slice))].map(keyOfObject));
    context.watch(rules, (_, key) => [key]);
    context.watchChanges(rules, ({ before, after }) =>
      deepEqual(before?.spec, after?.spec) ? [] : [...claims.all()].map(([key]) => key),
    );
    context.watchChanges(pods, ({ key, before, after }) => {
      const isBind = after?.spec.nodeName && !before?.spec.nodeName;
      return isBind || !after ? [...claims.by('pod', key)].map(keyOfObject) : [];
    });
    return new TaintEvictor(context, claims, pods, slices, rules);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    if (!key.includes('/')) return this.#report(key, client);
    for (const [name] of this.rules.all()) this.context.enqueue(name, STATUS_INTERVAL_MS);
    const claim = this.claims.get(key);
    if (!claim) return done;
    const pods = this.#podsOf(claim);
    const atMs = evictionTimeOf(claim, (device) => this.#taintsOf(device, pods));
    if (atMs === NEVER) return done;
    const leftMs = atMs - this.context.clock.now();
    if (leftMs > 0) return again(leftMs);
    await inBatches(pods, (pod) => this.#evict(pod, client));
    return done;
  }

  /** Ignores the slices of other nodes, which could otherwise evict any pod by using the name of its pool. */
  #taintsOf(name: DeviceName, pods: readonly Pod[]): IDeviceTaint[] {
    const all = [...this.slices.by('pool', `${name.driver}/${name.pool}`)];
    const slices = all.filter(({ nodeName }) => !nodeName || pods.some(({ spec }) => spec.nodeName === nodeName));
    const latest = slices.reduce((generation, { pool }) => Math.max(generation, pool.generation ?? 0), 0);
    const devices = slices.flatMap(({ pool, devices = [] }) => ((pool.generation ?? 0) === latest ? devices : []));
    const ruled = [...this.rules.all()].flatMap(([, { spec }]) => (ruleSelects(spec, name) ? [spec.taint] : []));
    return [...(devices.find((device) => device.name === name.device)?.taints ?? []), ...ruled];
  }

  /** The bound pods that use the claim and are not terminating. */
  #podsOf(claim: ResourceClaim): Pod[] {
    return consumersOf(claim).flatMap(({ key, uid }) => {
      const pod = this.pods.get(key);
      return pod?.metadata.uid === uid && pod.spec.nodeName && !pod.metadata.deletionTimestamp && !isDone(pod)
        ? [pod]
        : [];
    });
  }

  async #evict(pod: Pod, client: ResourceClient): Promise<void> {
    const reason = 'DeletionByDeviceTaintManager';
    const message = 'Device Taint manager: deleting due to NoExecute taint';
    const eviction = client.evict(keyOfObject(pod), { preconditions: { uid: pod.metadata.uid }, reason, message });
    if (await unlessGone(eviction))
      this.context.events.record(pod, 'Normal', 'DeviceTaintManagerEviction', 'Marking for deletion');
  }

  async #report(name: string, client: ResourceClient): Promise<Outcome> {
    const rule = this.rules.get(name);
    if (!rule) return done;
    const taints = [{ ...rule.spec.taint, effect: 'NoExecute' as const }];
    const taintsOf = (device: DeviceName) => (ruleSelects(rule.spec, device) ? taints : []);
    const claims = [...this.claims.all()].flatMap(([, claim]) =>
      evictionTimeOf(claim, taintsOf) === NEVER ? [] : [claim],
    );
    const pods = new Set(claims.flatMap((claim) => this.#podsOf(claim)));
    const now = formatTime(this.context.clock.now());
    await client.updateStatus<Rule>(TAINT_RULES, name, rule.metadata.uid, ({ metadata, spec, status }) => {
      if (metadata.generation !== rule.metadata.generation) return undefined;
      const before = status?.conditions?.find(({ type }) => type === EVICTION_CONDITION);
      const condition = {
        ...evictionCondition(spec.taint, [...pods], before),
        observedGeneration: metadata.generation,
      };
      const conditions = setCondition(status?.conditions, condition as NonNullable<typeof before>, now);
      return conditions === status?.conditions ? undefined : { ...status, conditions: [...conditions] };
    });
    return done;
  }
}
