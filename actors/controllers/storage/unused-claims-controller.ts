/** Maintains the condition `Unused` of bound claims, whose transition time shows since when no pod has used them. */
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { claimsOf } from '../../../schemas/kinds/pod/pod-claims.js';
import { conditionOf, setCondition } from '../../../schemas/meta/conditions.js';
import type { ObjectKey, PersistentVolumeClaim, Pod } from '../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { unlessGone } from '../write-errors.js';
import { CLAIMS } from './volume-views.js';

const type = 'Unused';
const UNUSED = {
  type,
  status: 'True',
  reason: 'NoPodsUsingPVC',
  message: 'No pods are currently referencing this PVC',
};
const USED = { type, status: 'False', reason: 'PodUsingPVC', message: 'A pod is currently referencing this PVC' };

const boundClaimsView: ViewSpec<{ readonly uid: string; readonly status: string | undefined }> = {
  type: CLAIMS,
  project({ metadata: { uid, deletionTimestamp }, status }: PersistentVolumeClaim) {
    if (deletionTimestamp || status?.phase !== 'Bound') return undefined;
    return { uid, status: conditionOf(status.conditions, type)?.status };
  },
};

/** The claims of pods that have not terminated, whether they are scheduled or not. */
const referencesView: ViewSpec<readonly ObjectKey[]> = {
  type: 'pods',
  concerns: (_, fields) => !isTerminalPhase(fields['status.phase']),
  project(pod) {
    const claims = claimsOf(pod as Pod);
    return claims.length > 0 ? claims.map(({ key }) => key) : undefined;
  },
  indexes: { claim: (claims) => claims },
};

export class UnusedClaimsController implements Controller {
  readonly name = 'pvc-protection-controller';
  readonly home = podsHome;
  readonly concurrency = 10;
  #context!: ControllerContext;
  #claims!: View<{ readonly uid: string; readonly status: string | undefined }>;
  #references: Promise<View<readonly ObjectKey[]>> | undefined;

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#claims = await context.views.of(boundClaimsView);
    context.watch(this.#claims, (_, key) => [key]);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const claim = this.#claims.get(key);
    if (!claim) return done;
    const wanted = (await this.#followPods()).by('claim', key).next().done ? UNUSED : USED;
    if (claim.status === wanted.status) return done;
    const now = formatTime(this.#context.clock.now());
    await unlessGone(
      client.updateStatus<PersistentVolumeClaim>(CLAIMS, key, claim.uid, ({ status }) => ({
        ...status,
        conditions: [...setCondition(status?.conditions, wanted, now)],
      })),
      [404],
    );
    return done;
  }

  /** A cluster without bound claims does not pay for this view. */
  #followPods(): Promise<View<readonly ObjectKey[]>> {
    this.#references ??= this.#context.views.of(referencesView).then(
      (view) => {
        this.#context.watch(view, (claims) => claims);
        return view;
      },
      (error: unknown) => {
        this.#references = undefined;
        throw error;
      },
    );
    return this.#references;
  }
}
