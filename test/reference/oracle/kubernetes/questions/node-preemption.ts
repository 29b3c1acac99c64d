/** Which pods a node preempts for a critical pod, and the OOM scores of containers. */
import { oomScoreOf } from '../../../../../node-agent/pod/oom-score.js';
import { type Shortfall, podsToPreempt } from '../../../../../node-agent/node/preemption.js';
import type { Pod } from '../../../../../schemas/meta/object.js';
import { type Mechanism, oneOf, type Pick, picksFor } from '../mechanism.js';

interface Question {
  readonly newcomer: Pod;
  readonly pods: readonly Pod[];
  readonly lacks: readonly Shortfall[];
}

const CRITICAL = 2_000_000_000;

function holder(pick: Pick, name: string): Pod {
  const requests = {
    ...(pick(3) > 0 && { cpu: oneOf(pick, ['100m', '250m', '1', '2']) }),
    ...(pick(3) > 0 && { memory: oneOf(pick, ['64Mi', '100Mi', '1Gi']) }),
  };
  const isGuaranteed = 'cpu' in requests && 'memory' in requests && pick(2) === 0;
  const resources = { requests, ...(isGuaranteed && { limits: requests }) };
  const spec = {
    priority: oneOf(pick, [0, 0, 0, 1_000, CRITICAL]),
    containers: [{ name: 'c', image: 'i', resources }],
  };
  return { metadata: { name, uid: name }, spec } as unknown as Pod;
}

export const preemptedPods: Mechanism<Question> = {
  name: 'preempted-pods',
  program: 'kubelet',
  cases: 3_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const pods = Array.from({ length: pick(9) }, (_, i) => holder(pick, `p${i}`));
    const lacks = [
      { name: 'cpu', amount: 1 + pick(1_500) },
      { name: 'memory', amount: (1 + pick(500)) * 1024 ** 2 },
      { name: 'pods', amount: 1 },
    ].filter(() => pick(2) === 0);
    const newcomer = { metadata: { name: 'new' }, spec: { priority: CRITICAL + pick(2), containers: [] } };
    return { newcomer: newcomer as unknown as Pod, pods, lacks };
  },
  answer({ newcomer, pods, lacks }) {
    const chosen = podsToPreempt(newcomer, pods, lacks);
    return chosen?.map(({ metadata }) => metadata.name).join(' ') ?? 'none';
  },
};

export const oomScores: Mechanism<Pod> = {
  name: 'oom-scores',
  program: 'kubelet',
  cases: 2_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const container = (name: string) => {
      const memory = pick(4) > 0 && { memory: oneOf(pick, ['0', '1Mi', '100Mi', '1Gi', '4Gi', '5G']) };
      const requests = { ...memory, ...(pick(2) && { cpu: '1' }) };
      return { name, resources: { requests, ...(pick(3) === 0 && { limits: requests }) } };
    };
    const list = (least: number, name: string) =>
      Array.from({ length: least + pick(3) }, (_, i) => container(`${name}${i}`));
    const initContainers = list(0, 'i').map((one) => ({ ...one, ...(pick(2) && { restartPolicy: 'Always' }) }));
    const spec = {
      ...oneOf(pick, [{}, {}, {}, { priority: CRITICAL + 1_000, priorityClassName: 'system-node-critical' }]),
      initContainers,
      containers: list(1, 'c'),
      ...(pick(3) === 0 && { resources: { requests: { memory: oneOf(pick, ['30Gi', '48Gi']) } } }),
    };
    return { metadata: { name: 'p' }, spec } as unknown as Pod;
  },
  answer(pod) {
    const { containers, initContainers = [] } = pod.spec;
    return `[${[...initContainers, ...containers].map((one) => oomScoreOf(pod, one, 64 * 1024 ** 3)).join(' ')}]`;
  },
};
