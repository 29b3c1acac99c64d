/** The series of a federation's members and Placements. Pure. */
import { CLUSTER_PROFILE_TYPE, type ClusterProfile, isMember } from '../../../../schemas/federation/cluster-profile.js';
import { isHalt, MEMBER_STATES, memberStateOf, pendingOf } from '../../../../schemas/federation/federation-report.js';
import { type Placement, PLACEMENT_TYPE } from '../../../../schemas/federation/placement.js';
import { oneOf, type StateKind, stateKind } from './state-family.js';

const members = stateKind<ClusterProfile>(
  { type: CLUSTER_PROFILE_TYPE, prefix: 'troupe_federation_member', nameLabel: 'member' },
  [
    [
      'status',
      "The member's status, as `troupe federation status` shows it.",
      (profile) => (isMember(profile) ? oneOf('status', MEMBER_STATES, memberStateOf(profile)) : undefined),
    ],
  ],
);

const placements = stateKind<Placement>({ type: PLACEMENT_TYPE, prefix: 'troupe_placement', nameLabel: 'placement' }, [
  ['clusters', 'The selected members or sites.', ({ status }) => status?.clusters],
  ['reachable_clusters', 'The selected members or sites that take changes.', ({ status }) => status?.reachableClusters],
  ['objects', 'The objects that the Placement applies to.', ({ status }) => status?.objects],
  ['ready_objects', 'The objects that are ready in all reachable members.', ({ status }) => status?.readyObjects],
  [
    'halted_rollouts',
    'The workloads whose rollout has halted, up to 20.',
    (one) => pendingOf(one).filter(isHalt).length,
  ],
]);

export const federationStates: readonly StateKind[] = [members, placements];
