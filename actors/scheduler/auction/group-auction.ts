/** Gang scheduling: no pod of a group is awarded until the group's minimum number of pods can be placed. */
import type { Decline } from '../../../schemas/messages/auction.js';
import type { View } from '../../../runtime/views/view.js';
import type { BoundPod, UnboundPod } from '../facts/scheduling-views.js';
import type { LazyPolicies } from '../policies/lazy-policies.js';
import type { PendingPods } from '../queue/pending-pods.js';
import type { PodGroup } from '../facts/pod-group.js';
import { ANY_CAUSE, wakeCausesOf } from '../queue/wake-causes.js';
import type { ClusterState } from '../topology/cluster-state.js';
import type { Placement } from './awards.js';
import { groupIncompleteMessage, groupUnschedulableMessage } from './group-message.js';
import type { Round, Rounds } from './rounds.js';
import type { PodStatusWriter } from './pod-status-writer.js';

export interface GroupDependencies {
  readonly pending: PendingPods;
  readonly cluster: ClusterState;
  readonly bound: View<BoundPod>;
  readonly rounds: Rounds;
  readonly policies: LazyPolicies;
  /** Marks the extended resources that a DeviceClass provides. */
  readonly delegate: (pod: UnboundPod) => UnboundPod;
  sendAwards(won: readonly Placement[]): Promise<void>;
  readonly statusWriter: PodStatusWriter;
  decline(pods: readonly UnboundPod[], decline: Decline, dependsOnOtherPods: boolean): Promise<void>;
}

export class GroupAuction {
  constructor(private readonly dependencies: GroupDependencies) {}

  /**
   * Auctions the ready pods of a group, and cancels their placements if there are too few. Returns false if nothing
   * could be decided because bidders did not answer. Beyond the minimum, at most `limit` pods are placed, and the
   * others stay ready.
   */
  async auction(group: PodGroup, limit?: number): Promise<boolean> {
    const missing = group.min - this.#countPlaced(group);
    const present = this.dependencies.pending.readyOf(group).slice(0, missing > 0 ? undefined : limit);
    if (present.length < missing) {
      this.#wait(present, ANY_CAUSE, groupIncompleteMessage(group, group.min - missing + present.length));
      return true;
    }
    const won: Placement[] = [];
    const declined: Round[] = [];
    let isSilent = false;
    for (const equal of Map.groupBy(present, ({ request }) => request).values()) {
      for (const equivalent of this.dependencies.cluster.groupEquivalent(equal.map(this.dependencies.delegate))) {
        let round = await this.dependencies.rounds.run(equivalent, won);
        won.push(...round.won);
        while (round.won.length > 0 && round.rest.length > 0 && !round.decline) {
          round = await this.dependencies.rounds.run(round.rest, won);
          won.push(...round.won);
        }
        if (round.decline) declined.push(round);
        else if (round.rest.length > 0) isSilent = true;
      }
    }
    if (won.length >= missing) {
      for (const each of won.splice(Math.max(missing, limit ?? won.length))) this.dependencies.rounds.cancel(each);
      this.dependencies.policies.queue?.reservation?.placed(group);
      await this.dependencies.sendAwards(won);
      // With a limit, the members beyond the minimum must not preempt before their own turns.
      if (limit !== undefined && missing > 0) return true;
      for (const { rest, decline, dependsOnOtherPods } of declined)
        await this.dependencies.decline(rest, decline!, dependsOnOtherPods);
      return true;
    }
    for (const each of won) this.dependencies.rounds.cancel(each);
    if (isSilent) return false;
    // If pods joined or left during the auction, leave the group ready so that it is retried with its current members.
    const now = this.dependencies.pending.readyOf(group);
    if (now.length !== present.length || now.some(({ uid }, i) => uid !== present[i]!.uid)) return true;
    const decline = declined[0]!.decline!;
    const { policies } = this.dependencies;
    const reservation = policies.queue?.reservation?.declined(group) ?? '';
    const notes = policies.notesOn(present[0]!, decline);
    const message = groupUnschedulableMessage(group, group.min - missing + won.length, decline);
    this.#wait(present, wakeCausesOf(decline.reasons), `${message}${reservation}${notes && `.${notes}`}`);
    return true;
  }

  /** Counts the group's pods that are awarded, or bound and not terminating. */
  #countPlaced(group: PodGroup): number {
    let placed = this.dependencies.pending.awardedOf(group);
    for (const { isTerminating } of this.dependencies.bound.by('group', group.key)) if (!isTerminating) placed++;
    return placed;
  }

  #wait(pods: readonly UnboundPod[], wakeCauses: number, reason: string): void {
    for (const pod of pods) {
      this.dependencies.pending.wait(pod, wakeCauses);
      this.dependencies.statusWriter.waiting(pod, reason);
    }
  }
}
