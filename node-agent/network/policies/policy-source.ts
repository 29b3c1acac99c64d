/** Decides which policies a node enforces: those of the control plane, else those of its checkpoint. */
import { INITIAL_POSITION } from '../../../schemas/messages/node-link-feeds.js';
import { ANY_POLICY, type PolicyItem, podItem } from '../../../networking/policies/policy-feed.js';
import type { AllowRule } from '../../../networking/policies/compile-policy.js';
import type { PodPolicies } from '../../../networking/policies/node-rules.js';
import type { SubscribedFeed } from '../../feeds/subscribed-feed.js';
import { type LoadedCheckpoint, restoreItems } from './policy-checkpoint.js';
import type { HeldAddress } from './policy-rules.js';

type Items = ReadonlyMap<string, PolicyItem>;

const ISOLATED: PodPolicies = { in: [], out: [] };
/** Policies exist and no pod is listed, so every pod is isolated. */
const ISOLATE_ALL: Items = new Map([[ANY_POLICY, true]]);

export class PolicySource {
  /** Whether the wait for the control plane at startup has timed out. */
  isOverdue = false;
  /** Whether the kernel had the rules of the previous agent. Undefined until that is checked. */
  hadRules: boolean | undefined;
  /** The control plane is of a version that has no policy feed. */
  isFeedUnsupported = false;
  readonly #saved: Items;
  readonly #savedPods: ReadonlySet<string>;
  /** By pod UID. */
  #lastListed: ReadonlyMap<string, PodPolicies> = new Map();

  constructor(
    private readonly feed: SubscribedFeed<PolicyItem>,
    private readonly checkpoint: LoadedCheckpoint,
    private readonly isInOwnSite: (address: string) => boolean,
  ) {
    const { items = [], held = [] } = typeof checkpoint === 'object' ? checkpoint : {};
    this.#saved = new Map(items);
    this.#savedPods = new Set(held.map(({ uid }) => uid));
  }

  get isLive(): boolean {
    return this.feed.position !== INITIAL_POSITION;
  }

  /** What the rules should enforce. Undefined if the kernel's rules are to stay as they are. */
  items(held: readonly HeldAddress[]): Items | undefined {
    const { checkpoint, hadRules } = this;
    if (this.isLive) return this.feed.items;
    if (checkpoint === 'damaged') return hadRules ? undefined : ISOLATE_ALL;
    if (checkpoint === 'missing' || !this.#saved.has(ANY_POLICY) || (hadRules && !this.isOverdue)) return undefined;
    // Remote peers stay if the kernel was admitting them anyway, or if they are in a site that must work offline.
    return restoreItems(checkpoint, held, (address) => hadRules === true || this.isInOwnSite(address));
  }

  /** `open`: the pod needs no rules. `listed`: it may start once its rules are loaded. `unknown`: it must wait. */
  statusOf(uid: string): 'open' | 'listed' | 'unknown' {
    if (!this.isLive && !this.isOverdue) return 'unknown';
    const items = this.isLive ? this.feed.items : this.#saved;
    if (items.has(ANY_POLICY)) return items.has(podItem(uid)) ? 'listed' : 'unknown';
    if (this.isLive) return 'open';
    if (this.hadRules !== false || this.checkpoint === 'damaged') return 'unknown';
    // A checkpoint without policies says nothing about pods that came after it.
    return this.#savedPods.has(uid) || this.isFeedUnsupported ? 'open' : 'unknown';
  }

  /** The rules of which the pod's outgoing connections must match one. Undefined if they are not restricted. */
  egressRulesOf(uid: string): readonly AllowRule[] | undefined {
    if (!this.isLive && this.checkpoint === 'damaged') return [];
    const items = this.isLive ? this.feed.items : this.#saved;
    if (!items.has(ANY_POLICY)) return undefined;
    const listed = items.get(podItem(uid)) as PodPolicies | undefined;
    if (!listed) return (this.#lastListed.get(uid) ?? ISOLATED).out && [];
    return listed.out?.flatMap((policy) => (items.get(policy) as readonly AllowRule[] | undefined) ?? []);
  }

  /**
   * Adds what applies to pods that the items do not list, such as one that still runs after a forced deletion. It is
   * isolated in each direction that a policy restricted, or in both if it was never listed.
   */
  withFallbacks(held: readonly HeldAddress[], items: Items): readonly HeldAddress[] {
    const listed = held.flatMap(({ uid }) => {
      const policies = items.has(ANY_POLICY) ? (items.get(podItem(uid)) as PodPolicies | undefined) : {};
      const last = policies ?? this.#lastListed.get(uid);
      return last ? [[uid, last] as const] : [];
    });
    this.#lastListed = new Map(listed);
    return held.map((item) => {
      const last = this.#lastListed.get(item.uid) ?? ISOLATED;
      return { ...item, fallback: { ...(last.in && { in: [] }), ...(last.out && { out: [] }) } };
    });
  }
}
