/**
 * Measures what pods use. Memory and processes come from cgroups. Disk usage requires visiting every file, so it is
 * measured only on demand.
 */
import type { PodWorker } from '../pod/pod-worker.js';
import type { ContainerRuntime } from '../containers/container-runtime.js';
import { type MachineFacts, runningOf } from '../kubelet-api/node-sample.js';
import type { UsageReader } from '../cgroups/usage.js';
import type { MachineGauge } from './machine-gauge.js';
import type { ContainerUse, PodFootprintUsage, VolumeUse } from './pod-use.js';

export interface PodMeterDependencies {
  readonly runtime: Pick<ContainerRuntime, 'written'>;
  readonly machine: MachineFacts;
  readonly reader: UsageReader;
  readonly gauge: Pick<MachineGauge, 'sizesOf'>;
}

/** What to measure. `disk` is expensive: the engine scans the layers of one container after another. */
export type Measured = 'memory' | 'disk' | 'inodes';

export class PodMeter {
  constructor(private readonly deps: PodMeterDependencies) {}

  /** Returns undefined if the usage cannot be measured. */
  async useOf(actor: PodWorker, measured: Measured): Promise<PodFootprintUsage | undefined> {
    const running = runningOf(actor, this.deps.machine);
    try {
      const { whole, containers } = await this.deps.reader.pod(running, true);
      const uses: ContainerUse[] = [];
      for (const [i, { state }] of running.containers.entries()) {
        const written = measured === 'disk' ? await this.deps.runtime.written?.(state.id) : undefined;
        const { layerBytes = 0, logBytes = 0 } = written ?? {};
        uses.push({ name: state.name, memoryBytes: containers[i]!.workingSetBytes, layerBytes, logBytes });
      }
      return {
        memoryBytes: whole.workingSetBytes,
        processes: whole.details?.processes ?? 0,
        containers: uses,
        volumes: measured === 'memory' ? [] : await this.#volumesOf(actor, measured === 'inodes'),
      };
    } catch {
      return undefined;
    }
  }

  /** Measures the volumes that are on the node's disk and belong to this pod alone. */
  async #volumesOf({ pod, volumePaths }: PodWorker, countsInodes: boolean): Promise<VolumeUse[]> {
    const own = (pod.spec.volumes ?? []).filter(
      ({ configMap, emptyDir }) => configMap || (emptyDir && emptyDir.medium !== 'Memory'),
    );
    const directories = own.flatMap(({ name }) => {
      const path = volumePaths.get(name);
      return path === undefined ? [] : [{ name, path }];
    });
    if (directories.length === 0) return [];
    const paths = directories.map(({ path }) => path);
    const sizes = await this.deps.gauge.sizesOf(paths, countsInodes);
    return directories.map(({ name, path }) => {
      const size = sizes.get(path) ?? 0;
      return { name, bytes: countsInodes ? 0 : size, inodes: countsInodes ? size : 0 };
    });
  }
}
