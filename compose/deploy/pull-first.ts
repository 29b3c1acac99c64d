/** Has the nodes of running services pull the next version's images, so that a failed pull stops nothing. */
import type { Container, Pod, PodSpec } from '../../schemas/meta/object.js';
import type { Manifest } from '../convert/conversion.js';
import { inspectOnNode } from './inspect-on-node.js';
import type { StackApi } from './stack-api.js';
import type { Reporter } from './stack-error.js';
import { isTerminating, serviceOf } from './stack-objects.js';
import { templateOf } from './stamp-workloads.js';
import { imageOf, platformAnnotationOf } from './template-references.js';

export interface PullContext {
  readonly api: StackApi;
  /** The stack's. */
  readonly pods: readonly Pod[];
  /** Whether the node is known to have the image. */
  readonly hasImage: (node: string, image: string) => boolean;
  readonly deadlineMs: number;
  readonly reporter: Reporter;
}

/** A service on more nodes is replaced in steps, and keeps most of its pods if a pull fails. */
export const NODES_MAX = 3;

const containersOf = ({ containers, initContainers = [] }: PodSpec): Container[] => [...containers, ...initContainers];

/** `workloads` are about to be applied. Returns the VOLUME paths by image. Throws if a node cannot pull an image. */
export async function pullFirst(workloads: readonly Manifest[], context: PullContext): Promise<Map<string, string[]>> {
  const { api, pods, deadlineMs, reporter } = context;
  const pulls = workloads.flatMap((workload) => {
    const [service, spec] = [serviceOf(workload)!, templateOf(workload).spec!];
    const running = pods.filter(
      (pod) => serviceOf(pod) === service && pod.status?.phase === 'Running' && !isTerminating(pod),
    );
    return [...Map.groupBy(running, (pod) => pod.spec.nodeName!)].slice(0, NODES_MAX).flatMap(([node, own]) => {
      const present = own.flatMap((pod) => containersOf(pod.spec)).map(({ image }) => image);
      const isPulled = ({ image = '', imagePullPolicy }: Container) =>
        imagePullPolicy === 'Always' || !(present.includes(image) || context.hasImage(node, image));
      return containersOf(spec)
        .filter(isPulled)
        .map((container) => ({
          service,
          node,
          image: container.image!,
          spec: { ...spec, containers: [container] },
          annotations: container.image === imageOf(workload) ? platformAnnotationOf(workload) : {},
        }));
    });
  });
  const paths = new Map<string, string[]>();
  const distinct = new Map(pulls.map((pull) => [`${pull.node} ${pull.image}`, pull]));
  const failures = await Promise.all(
    [...distinct.values()].map(async ({ service, node, image, spec, annotations }) => {
      reporter.progress(`${service}: pulling ${image} on node ${node}`);
      const result = await inspectOnNode(api, { name: service, spec: preferring(spec, node), annotations }, deadlineMs);
      if (Array.isArray(result)) paths.set(image, result);
      else if (result.isPullFailure)
        return `service ${service} cannot pull ${image}, so nothing was changed: ${result.cause}`;
      else reporter.warn(`service ${service} may stop before its node has ${image}: ${result.cause}`);
      return undefined;
    }),
  );
  const failure = failures.find(Boolean);
  if (failure) throw new Error(failure);
  return paths;
}

/** The next version may have to run elsewhere, as when the node is cordoned. */
export function preferring(spec: PodSpec, node: string): PodSpec {
  const preference = { matchFields: [{ key: 'metadata.name', operator: 'In' as const, values: [node] }] };
  const preferred = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] };
  return { ...spec, affinity: { nodeAffinity: { ...spec.affinity?.nodeAffinity, ...preferred } } };
}
