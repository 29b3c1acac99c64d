import test from 'ava';
import { type Candidate, nextRolloutStep } from '../../../../../features/federation/controller/rollout-stages.js';
import type { RolloutPolicy } from '../../../../../schemas/federation/placement.js';

/** `name:ring:state`, where a state that ends in `-offline` is unreachable. */
function candidate(text: string): Candidate {
  const [name = '', ring, state = ''] = text.split(':');
  const isActive = !state.endsWith('-offline');
  const member = {
    name,
    labels: ring ? { ring } : {},
    isActive,
    isSilent: !isActive,
    isFenced: false,
    isHeld: false,
    storeGeneration: 1,
  };
  const failure = state.startsWith('failed') ? 'timed out' : undefined;
  return { member, isUpdated: !state.startsWith('old'), isComplete: state.startsWith('done'), failure } as Candidate;
}

const cases: readonly (readonly [title: string, members: string, policy: RolloutPolicy, expected: string])[] = [
  ['the first stage starts alone', 'a:1:old b:1:old c:2:old', {}, 'a b'],
  ['stages are ordered as numbers', 'a:10:old b:9:old', {}, 'b'],
  [
    'listed stages come first, and members without the label last',
    'a::old b:alpha:old c:canary:done',
    { order: ['canary'] },
    'b',
  ],
  ['a stage waits for the previous one', 'a:1:updating b:2:old', {}, ''],
  ['maxUnavailable counts the members that are updating', 'a:1:updating b:1:old c:1:old', { maxUnavailable: 2 }, 'b'],
  ['a small percentage admits one member', 'a:1:old b:1:old', { maxUnavailable: '10%' }, 'a'],
  ['an offline member is skipped', 'a:1:old-offline b:1:done c:2:old', {}, 'c'],
  ['a member that went offline while updating is skipped', 'a:1:updating-offline b:1:old', { maxUnavailable: 1 }, 'b'],
  ['a version that has run only in a member that then went offline waits', 'a:1:updating-offline b:2:old', {}, ''],
  ['a stage passes with one member that stays', 'a:1:updating-offline b:1:done c:2:old', {}, 'c'],
  ['a failure halts its own stage', 'a:1:failed b:1:old', {}, 'RolloutHalted'],
  ['a failed member that goes offline still halts', 'a:1:failed-offline b:2:old', {}, 'RolloutHalted'],
  ['a version is approved without the offline members', 'a:1:done b:2:old-offline', {}, 'approved'],
  ['a version that no member has run is not approved', 'a:1:old-offline', {}, ''],
];

for (const [title, text, policy, expected] of cases)
  test(title, (t) => {
    const members = text.split(' ').map(candidate);
    const { admitted, isApproved, problems } = nextRolloutStep(members, members.length, {
      stagesBy: 'ring',
      ...policy,
    });
    t.is(
      [...admitted, ...problems.map(({ reason }) => reason), ...(isApproved ? ['approved'] : [])].join(' '),
      expected,
    );
  });
