/** Limits how many pods in sites pull images in advance at once. A single key covers the whole fleet. */
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../../runtime/reconcile/controller.js';
import type { Clock } from '../../../../runtime/process/clock.js';
import { podsHome } from '../../../../runtime/shards/ranking.js';
import type { View } from '../../../../runtime/views/view.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import type { ObjectKey } from '../../../../schemas/meta/object.js';
import { SLOT_ANNOTATION } from '../../../../schemas/sites/image-pulls.js';
import { type NodeItem, nodesView } from '../../node-view.js';
import { type PodItem, podsView } from '../../pod-view.js';
import { writeObjects } from '../object-write.js';
import { annotatePod } from './pull-requests.js';
import { DEFAULT_PULLS_MAX, planSlots, type Puller, pullPhaseOf } from './pull-slots.js';

const FLEET: readonly ObjectKey[] = ['fleet'];
const NOTHING: readonly ObjectKey[] = [];

export class PullSlotController implements Controller {
  readonly name = 'image-pull-controller';
  readonly home = podsHome;
  readonly concurrency = 1;
  /** The pods that have a pull state, as of the last reconcile. After a failover, their times start again. */
  readonly #pullers = new Map<ObjectKey, Puller | undefined>();
  #clock!: Clock;
  #nodes!: View<NodeItem>;
  #pods!: View<PodItem>;

  constructor(private readonly limit = DEFAULT_PULLS_MAX) {}

  async start({ views, clock, watch, watchChanges }: ControllerContext): Promise<void> {
    this.#clock = clock;
    [this.#nodes, this.#pods] = await Promise.all([views.of(nodesView), views.of(podsView)]);
    watch(this.#pods, ({ pull }, key) => {
      if (!pull) return NOTHING;
      this.#pullers.set(key, this.#pullers.get(key));
      return FLEET;
    });
    watchChanges(this.#nodes, () => (this.#pullers.size > 0 ? FLEET : NOTHING));
  }

  async reconcile(_key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const nowMs = this.#clock.monotonic();
    const { grant, release, expiryMs } = planSlots(this.#observe(nowMs), this.limit, nowMs);
    await writeObjects(client, [
      ...grant.map((pod) => annotatePod(pod, SLOT_ANNOTATION, 'granted')),
      ...release.map((pod) => annotatePod(pod, SLOT_ANNOTATION, null)),
    ]);
    return expiryMs === undefined ? done : again(expiryMs - nowMs);
  }

  #observe(nowMs: number): readonly Puller[] {
    const pullers: Puller[] = [];
    for (const [key, before] of this.#pullers) {
      const pod = this.#pods.get(key);
      if (!pod?.pull) {
        this.#pullers.delete(key);
        continue;
      }
      const phase = pullPhaseOf(pod);
      const sinceMs = before?.phase === phase ? before.sinceMs : nowMs;
      const puller = { pod, node: this.#nodes.get(pod.nodeName), phase, sinceMs };
      this.#pullers.set(key, puller);
      pullers.push(puller);
    }
    return pullers;
  }
}
