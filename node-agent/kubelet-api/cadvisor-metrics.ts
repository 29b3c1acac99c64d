/**
 * Renders `/metrics/cadvisor`. Names, labels and units match the kubelet's embedded cAdvisor, so existing dashboards
 * and alerts work. Pure.
 */
import type { Pod } from '../../schemas/meta/object.js';
import { resourcesOf } from '../pod/container-spec.js';
import { qosOf } from '../pod/oom-score.js';
import { runtimeLabels } from '../pod/runtime-labels.js';
import { podCgroupParent } from '../cgroups/cgroup-parent.js';
import type { ContainerState } from '../containers/container-runtime.js';
import { containerCgroupPath, podCgroupPath } from '../cgroups/cgroup-paths.js';
import { computeFamilies } from './compute-families.js';
import type { Measured, MeasuredFamily } from './measured-family.js';
import type { MachineFacts, NodeSample, PodSample } from './node-sample.js';
import {
  type Family,
  familyText,
  type Labels,
  labelText,
  metricsText,
  type Point,
} from '../../runtime/metrics/prometheus-text.js';
import { trafficFamilies } from './traffic-families.js';

/**
 * The image label of a pod's sandbox container. As in cAdvisor, the pod's network traffic is attributed to the sandbox.
 */
const SANDBOX_IMAGE = 'troupe/pause';

/** Yields the text in chunks, because a full node produces many megabytes. */
export function* cadvisorMetrics(sample: NodeSample): Generator<string> {
  const rows = [
    rootOf(sample),
    ...sample.pods.flatMap((pod) => rowsOf(pod, sample)),
    ...sample.oomKilled.map(({ pod, state }) => {
      return rowOf(pod, containerLabels(pod, sample.machine, state), { oomKills: 1, timeMs: sample.timeMs });
    }),
  ];
  for (const family of [...computeFamilies, ...trafficFamilies])
    yield familyText(familyOf(family, rows, sample.timeMs));
  yield metricsText(machineFamilies(sample));
}

interface Row {
  readonly labels: string;
  readonly measured: Measured;
}

function familyOf({ hasTime = true, ...family }: MeasuredFamily, rows: readonly Row[], timeMs: number): Family {
  const points: Point[] = [];
  for (const { labels, measured } of rows) {
    const found = family.values(measured);
    if (typeof found === 'number') points.push({ labels, value: found });
    else for (const [extra, value] of found ?? []) points.push({ labels: `${labels},${extra}`, value });
  }
  const { name, help, type } = family;
  return { name, help, type, points, timeMs: hasTime ? timeMs : undefined };
}

/** Gives every row the same label names; unset labels are empty. */
const labelsOf = (labels: Labels): string =>
  labelText({ container: '', id: '', image: '', name: '', namespace: '', pod: '', ...labels });

function rootOf({ usage, startedAtMs, network, disk, timeMs }: NodeSample): Row {
  return { labels: labelsOf({ id: '/' }), measured: { usage, startedAtMs, network, disk, timeMs } };
}

const rowOf = ({ metadata: { name, namespace = '' } }: Pod, labels: Labels, measured: Measured): Row => ({
  labels: labelsOf({ ...labels, namespace, pod: name }),
  measured,
});

/** Simulated machines have no cgroups, so they report cgroupfs-style ids. */
const cgroupOf = (pod: Pod, { cgroupDriver }: MachineFacts): string =>
  podCgroupParent(cgroupDriver === 'none' ? 'cgroupfs' : cgroupDriver, qosOf(pod), pod.metadata.uid) ?? '';

function containerLabels(pod: Pod, machine: MachineFacts, { id, name, ...state }: ContainerState): Labels {
  // Prefer the image name from the pod spec to an image id.
  const image = state.labels[runtimeLabels.image] || state.image;
  return { container: name, id: containerCgroupPath(cgroupOf(pod, machine), id, machine.runtimeName), image, name: id };
}

/** Returns one row for the pod (with an empty container name), one for its sandbox and one per container. */
function rowsOf({ pod, sandboxId, ...sample }: PodSample, { timeMs, machine }: NodeSample): Row[] {
  const cgroup = cgroupOf(pod, machine);
  const { usage, startedAtMs, network } = sample;
  const sandbox = {
    id: containerCgroupPath(cgroup, sandboxId, machine.runtimeName),
    image: SANDBOX_IMAGE,
    name: sandboxId,
  };
  return [
    rowOf(pod, { id: podCgroupPath(cgroup) }, { usage, startedAtMs, timeMs }),
    rowOf(pod, sandbox, { network, timeMs }),
    ...sample.containers.map(({ state, spec, ...own }) => {
      const resources = resourcesOf(pod, spec, machine.memoryBytes);
      const measured = { usage: own.usage, startedAtMs: own.startedAtMs, resources, timeMs };
      return rowOf(pod, containerLabels(pod, machine, state), measured);
    }),
  ];
}

function machineFamilies({ machine }: NodeSample): Family[] {
  const labels = labelText(machine.ids);
  const gauge = (name: string, help: string, value: number): Family => ({
    name,
    help,
    type: 'gauge',
    points: [{ labels, value }],
  });
  return [
    gauge('machine_cpu_cores', 'Number of CPU cores of the machine.', machine.cpuCores),
    gauge('machine_memory_bytes', 'Total memory of the machine, in bytes.', machine.memoryBytes),
  ];
}
