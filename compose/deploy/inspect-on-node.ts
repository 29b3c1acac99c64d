/** Has a node pull an image, report its VOLUME paths or check a host path, with a pod that runs nothing. */
import { waitingOf } from '../../health/container-health.js';
import { ServerError } from '../../client/cluster-client.js';
import { ignoring } from '../../client/server-error.js';
import { Pending, waitFor } from '../../client/wait-for.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { Event, Pod, PodSpec, Volume } from '../../schemas/meta/object.js';
import { containerOptionsAnnotation } from '../../schemas/stacks/container-options.js';
import { hashOf } from '../../schemas/stacks/object-names.js';
import { pathsInMessage } from '../../schemas/stacks/undeclared-volumes.js';
import type { Manifest } from '../convert/conversion.js';
import { isFirstStall } from './pod-state.js';
import { lacksServiceAccount, type StackApi } from './stack-api.js';

/** The label of such pods. One that an interrupted command has left is used or replaced by the next. */
export const INSPECTION = 'stack.troupe.dev/inspection';
const POLL_MS = 100;
/** For Events that follow a pod's status, and for the service account of a new namespace. */
const GRACE_MS = 5_000;

export interface InspectionFailure {
  readonly cause: string;
  /** The node tried to get the image, and failed or ran out of time. */
  readonly isPullFailure?: boolean;
}

interface Inspection {
  /** The name of the workload or its service. */
  readonly name: string;
  /** The first container has the image. */
  readonly spec: PodSpec;
  readonly annotations: Readonly<Record<string, string>>;
  /** Mounted read-only. If that fails, the cause is the node's message. */
  readonly hostPath?: Volume['hostPath'];
}

function inspectionPod({ name: workload, spec: given, annotations, hostPath }: Inspection): Manifest {
  const { containers, affinity, securityContext } = given;
  const { name, image, imagePullPolicy, resources, securityContext: own } = containers[0]!;
  const container = { name, image, imagePullPolicy, resources, securityContext: own, command: ['/proc/no-command'] };
  const volumeMounts = hostPath && [{ name: 'inspected', mountPath: '/inspected', readOnly: true }];
  const spec = {
    containers: [{ ...container, volumeMounts }],
    volumes: hostPath && [{ name: 'inspected', hostPath }],
    affinity: { nodeAffinity: affinity?.nodeAffinity },
    securityContext,
    restartPolicy: 'Never',
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 0,
  };
  const metadata = {
    name: `inspect-${hashOf(JSON.stringify([workload, spec, annotations]), 16)}`,
    labels: { [INSPECTION]: 'true' },
    annotations: { ...annotations, ...containerOptionsAnnotation({ [name]: { keepUndeclaredVolumes: true } }) },
  };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec };
}

/** Returns the paths, or why they are unknown. */
export async function inspectOnNode(
  api: StackApi,
  inspection: Inspection,
  deadlineMs: number,
): Promise<string[] | InspectionFailure> {
  const { spec } = inspection;
  // Without reservations, the pod fits beside the running version. A quota may require them.
  const light = { ...spec, containers: [{ ...spec.containers[0]!, resources: undefined }] };
  let pod = await create(api, inspectionPod({ ...inspection, spec: light }));
  if (typeof pod === 'string' && spec.containers[0]!.resources) pod = await create(api, inspectionPod(inspection));
  if (typeof pod === 'string') return { cause: pod };
  try {
    return await followInspection(api, pod, deadlineMs);
  } finally {
    await api.delete(pod).catch(ignoring(403));
  }
}

async function followInspection(api: StackApi, pod: Pod, deadlineMs: number): Promise<string[] | InspectionFailure> {
  const query = { fieldSelector: `involvedObject.uid=${pod.metadata.uid}` };
  let endMs = deadlineMs;
  let wasCreated = false;
  // The check has the deadline, because it comes sooner once the pod is stuck.
  return waitFor<string[] | InspectionFailure>({ deadlineMs: Infinity, intervalMs: POLL_MS }, async () => {
    const events = (await api.list('Event', query)).items as Event[];
    if (wasCreated) return events.flatMap(({ message = '' }) => pathsInMessage(message));
    // The paths are reported before `Created`, but may be stored a moment later.
    wasCreated = events.some(({ reason }) => reason === 'Created');
    if (wasCreated) return new Pending();
    const failedMount = events.find(({ reason }) => reason === 'FailedMount');
    if (failedMount) return { cause: failedMount.message ?? 'the mount failed' };
    if (performance.now() >= endMs) return explainTimeout(events);
    const { status } = ((await api.find('Pod', pod.metadata.name)) ?? {}) as Partial<Pod>;
    const { cause = 'starting', reason = '', message = reason } = waitingOf(status?.containerStatuses?.[0]) ?? {};
    if (cause !== 'starting' && !isFirstStall(message, events))
      return { cause: message, isPullFailure: cause === 'image' };
    const isStuck =
      conditionOf(status?.conditions, 'PodScheduled')?.status === 'False' ||
      events.some((event) => event.reason === 'FailedCreatePodSandBox');
    if (isStuck || status?.phase !== 'Pending') endMs = Math.min(endMs, performance.now() + GRACE_MS);
    return new Pending();
  });
}

function explainTimeout(events: readonly Event[]): InspectionFailure {
  const has = (wanted: string): boolean => events.some(({ reason }) => reason === wanted);
  if (has('Pulling') && !has('Pulled'))
    return { cause: 'the pull takes longer than the --timeout', isPullFailure: true };
  return { cause: events.findLast(({ type }) => type === 'Warning')?.message ?? 'no node reported on the image' };
}

async function create(api: StackApi, pod: Manifest): Promise<Pod | string> {
  try {
    return await waitFor({ deadlineMs: GRACE_MS, intervalMs: POLL_MS, tolerates: lacksServiceAccount }, async () => {
      const left = (await api.find('Pod', pod.metadata.name)) as Pod | undefined;
      if (left && !left.spec.volumes?.some(({ hostPath }) => hostPath)) return left;
      // Its Events describe the host path as it was then.
      if (left) await api.delete(left);
      return (await api.apply(pod)) as Pod;
    });
  } catch (error) {
    if (!(error instanceof ServerError)) throw error;
    return error.message;
  }
}
