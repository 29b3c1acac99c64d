import test from 'ava';
import {
  initialHistory,
  withChange,
  withProposal,
} from '../../../../../actors/controllers/autoscaling/scaling-history.js';
import { applyScalingRules } from '../../../../../actors/controllers/autoscaling/scaling-rules.js';
import { defaultBehavior } from '../../../../../schemas/kinds/autoscaling/hpa-behavior.js';
import { NOW_MS } from './a-pod.js';

interface Case {
  readonly is: string;
  readonly current: number;
  readonly proposed: number;
  readonly behavior?: object;
  /** Earlier proposals, as [seconds ago, replicas]. */
  readonly before?: readonly [number, number][];
  /** Earlier rescales, as [seconds ago, replicas added]. The amount is undefined if a previous process rescaled. */
  readonly changes?: readonly [number, number | undefined][];
  readonly gives: readonly [replicas: number, able: string, limit: string];
}

const pods = (value: number, periodSeconds = 60) => ({ type: 'Pods', value, periodSeconds });
const percent = (value: number, periodSeconds = 60) => ({ type: 'Percent', value, periodSeconds });

const cases: readonly Case[] = [
  { is: 'scales up at once', current: 4, proposed: 7, gives: [7, 'ReadyForNewScale', 'DesiredWithinRange'] },
  { is: 'at most doubles', current: 4, proposed: 15, gives: [8, 'ReadyForNewScale', 'ScaleUpLimit'] },
  { is: 'can scale from one pod to four', current: 1, proposed: 9, gives: [4, 'ReadyForNewScale', 'ScaleUpLimit'] },
  { is: 'does not exceed maxReplicas', current: 12, proposed: 25, gives: [20, 'ReadyForNewScale', 'TooManyReplicas'] },
  { is: 'does not fall below minReplicas', current: 4, proposed: 1, gives: [2, 'ReadyForNewScale', 'TooFewReplicas'] },
  {
    is: 'scales down to the highest proposal of the last five minutes',
    current: 9,
    proposed: 3,
    before: [
      [400, 9],
      [200, 6],
      [100, 4],
    ],
    gives: [6, 'ScaleDownStabilized', 'DesiredWithinRange'],
  },
  {
    is: 'scales up by the most permissive policy by default',
    current: 10,
    proposed: 20,
    behavior: { scaleUp: { policies: [pods(2), percent(50)] } },
    gives: [15, 'ReadyForNewScale', 'ScaleUpLimit'],
  },
  {
    is: 'scales up by the strictest policy with selectPolicy Min',
    current: 10,
    proposed: 20,
    behavior: { scaleUp: { selectPolicy: 'Min', policies: [pods(2), percent(50)] } },
    gives: [12, 'ReadyForNewScale', 'ScaleUpLimit'],
  },
  {
    is: 'counts scale-ups within the policy period against the limit',
    current: 10,
    proposed: 20,
    behavior: { scaleUp: { policies: [pods(4)] } },
    changes: [
      [90, 3],
      [30, 3],
    ],
    gives: [11, 'ReadyForNewScale', 'ScaleUpLimit'],
  },
  {
    is: 'can regain the replicas removed within the policy period',
    current: 10,
    proposed: 20,
    behavior: { scaleUp: { policies: [pods(4)] } },
    changes: [[30, -3]],
    gives: [17, 'ReadyForNewScale', 'ScaleUpLimit'],
  },
  {
    is: 'waits out the policy period after a rescale by a previous process',
    current: 10,
    proposed: 20,
    behavior: { scaleUp: { policies: [pods(4)] } },
    changes: [[30, undefined]],
    gives: [10, 'ReadyForNewScale', 'ScaleUpLimit'],
  },
  {
    is: 'scales down by no more than the policy allows',
    current: 10,
    proposed: 3,
    behavior: { scaleDown: { policies: [percent(10)] } },
    gives: [9, 'ReadyForNewScale', 'ScaleDownLimit'],
  },
  {
    is: 'never scales down with selectPolicy Disabled',
    current: 10,
    proposed: 3,
    behavior: { scaleDown: { selectPolicy: 'Disabled' } },
    gives: [10, 'ReadyForNewScale', 'ScaleDownLimit'],
  },
  {
    is: 'respects the scale-up stabilization window',
    current: 4,
    proposed: 8,
    behavior: { scaleUp: { stabilizationWindowSeconds: 60 } },
    before: [
      [90, 4],
      [30, 5],
    ],
    gives: [5, 'ScaleUpStabilized', 'DesiredWithinRange'],
  },
  {
    is: 'scales down at once with a stabilization window of 0',
    current: 8,
    proposed: 4,
    behavior: { scaleDown: { stabilizationWindowSeconds: 0 } },
    before: [[30, 8]],
    gives: [4, 'ReadyForNewScale', 'DesiredWithinRange'],
  },
];

for (const { is, current, proposed, behavior, before = [], changes = [], gives } of cases) {
  test(`a target ${is}`, (t) => {
    if (behavior) defaultBehavior(behavior);
    const ago = (seconds: number) => NOW_MS - seconds * 1000;
    let memory: ReturnType<typeof initialHistory> = { proposals: [], changes: [] };
    for (const [seconds, replicas] of before) memory = withProposal(memory, replicas, ago(seconds));
    for (const [seconds, grown] of changes)
      memory =
        grown === undefined
          ? { ...memory, changes: initialHistory(current, ago(seconds), NOW_MS).changes }
          : withChange(memory, grown, ago(seconds));
    const { replicas, ableToScale, limit } = applyScalingRules(
      behavior,
      { current, proposed, min: 2, max: 20 },
      memory,
      NOW_MS,
    );
    t.deepEqual([replicas, ableToScale[0], limit[0]], gives as [number, string, string]);
  });
}

test('after a restart, the current replica count blocks scale-down for five minutes', (t) => {
  const memory = initialHistory(9, undefined, NOW_MS);
  const sizes = { current: 9, proposed: 3, min: 1, max: 20 };
  t.is(applyScalingRules(undefined, sizes, memory, NOW_MS + 299_000).replicas, 9);
  t.is(applyScalingRules(undefined, sizes, memory, NOW_MS + 301_000).replicas, 3);
});
