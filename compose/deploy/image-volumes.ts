/** Finds the paths that images declare with VOLUME: from this machine's Docker, an earlier deployment, or a node. */
import type { KubeObject } from '../../schemas/meta/object.js';
import { volumePathsOf } from '../../schemas/stacks/undeclared-volumes.js';
import type { Manifest } from '../convert/conversion.js';
import type { Docker } from './docker-command.js';
import { inspectOnNode } from './inspect-on-node.js';
import type { StackApi } from './stack-api.js';
import type { Reporter } from './stack-error.js';
import { templateOf } from './stamp-workloads.js';
import { stackAnnotations } from '../../schemas/stacks/stack-labels.js';
import { imageOf, platformAnnotationOf } from './template-references.js';

type Workload = Manifest | KubeObject;

export class ImageVolumes {
  readonly #byImage = new Map<string, readonly string[]>();
  readonly #failed = new Set<string>();
  /** The images that this machine's Docker has. */
  readonly local = new Set<string>();

  /** Undefined if the workload's image could not be inspected. */
  of(workload: Workload): readonly string[] | undefined {
    return this.#byImage.get(imageOf(workload));
  }

  /** Whether not even a node could inspect the image. */
  hasFailed(workload: Workload): boolean {
    return this.#failed.has(imageOf(workload));
  }

  /** The annotation that saves later commands the inspection. */
  recordOf(workload: Workload): Record<string, string> {
    const paths = this.of(workload);
    return paths ? { [stackAnnotations.imageVolumes]: [imageOf(workload), ...paths].join('\n') } : {};
  }

  learn(pathsByImage: ReadonlyMap<string, readonly string[]>): void {
    for (const [image, paths] of pathsByImage) this.#byImage.set(image, paths);
  }

  readRecords(workloads: readonly KubeObject[]): void {
    for (const { metadata } of workloads) {
      const [image, ...paths] = metadata.annotations?.[stackAnnotations.imageVolumes]?.split('\n') ?? [];
      if (image) this.#byImage.set(image, volumePathsOf(paths));
    }
  }

  async inspectLocally(workloads: readonly Workload[], docker: Docker): Promise<void> {
    const inspections = [...new Set(workloads.map(imageOf))].map(async (image) => {
      // The user may not have access to Docker. A node then inspects the image.
      const local = await docker.inspect(image).catch(() => undefined);
      if (!local) return;
      this.local.add(image);
      this.#byImage.set(image, volumePathsOf(local.volumes));
    });
    await Promise.all(inspections);
  }

  /** Inspects the images that are still unknown. The namespace must exist. */
  async inspectOnNodes(
    api: StackApi,
    workloads: readonly Workload[],
    deadlineMs: number,
    reporter: Reporter,
  ): Promise<void> {
    const unknown = new Map(workloads.filter((one) => !this.of(one)).map((one) => [imageOf(one), one]));
    const inspections = [...unknown].map(async ([image, workload]) => {
      reporter.progress(`inspecting ${image} on a node`);
      const [spec, annotations] = [templateOf(workload).spec!, platformAnnotationOf(workload)];
      const result = await inspectOnNode(api, { name: workload.metadata.name, spec, annotations }, deadlineMs);
      if (Array.isArray(result)) return void this.#byImage.set(image, result);
      this.#failed.add(image);
      reporter.warn(`cannot find the VOLUME paths of ${image}: ${result.cause}`);
    });
    await Promise.all(inspections);
  }
}
