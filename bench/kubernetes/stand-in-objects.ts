/** Objects that the stand-in kubelets write. */
export interface SeenPod {
  readonly metadata: { readonly name: string; readonly uid: string; readonly deletionTimestamp?: string };
  readonly spec: {
    readonly restartPolicy: string;
    readonly containers: readonly { readonly name: string; readonly image: string }[];
  };
}

const HOSTNAME = 'kubernetes.io/hostname';
const ROOM = { cpu: '64', memory: '256Gi', pods: '1000' };

export function nodeOf(serial: number) {
  const name = `node-${serial}`;
  const status = { capacity: ROOM, allocatable: ROOM, conditions: [{ type: 'Ready', status: 'True' }] };
  return { apiVersion: 'v1', kind: 'Node', metadata: { name, labels: { [HOSTNAME]: name } }, status };
}

/** A pod that can be scheduled only on the node with this number. */
export function firstPod(node: number) {
  const containers = [{ name: 'main', image: 'registry.example.com/team/service:1' }];
  const spec = { containers, nodeSelector: { [HOSTNAME]: `node-${node}` } };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'first' }, spec };
}

/** A pod with restartPolicy Never succeeds immediately. Any other pod becomes ready. */
export function statusOf({ spec }: SeenPod) {
  const now = new Date().toISOString();
  const ready = spec.restartPolicy !== 'Never';
  const state = ready
    ? { running: { startedAt: now } }
    : { terminated: { exitCode: 0, reason: 'Completed', startedAt: now, finishedAt: now } };
  const holds = { PodScheduled: true, Initialized: true, ContainersReady: ready, Ready: ready };
  return {
    phase: ready ? 'Running' : 'Succeeded',
    startTime: now,
    conditions: Object.entries(holds).map(([type, is]) => ({
      type,
      status: is ? 'True' : 'False',
      lastTransitionTime: now,
    })),
    containerStatuses: spec.containers.map(({ name, image }) => ({ name, image, ready, state })),
  };
}
