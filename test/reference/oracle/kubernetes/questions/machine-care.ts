/**
 * Node-pressure eviction and image garbage collection: which pods are evicted, with which messages, and which images
 * are removed.
 */
import { findPressureRejection } from '../../../../../node-agent/node/pressure.js';
import { evictionMessage, evictionOrder } from '../../../../../node-agent/housekeeping/eviction-order.js';
import type { PodFootprintUsage, UsingPod } from '../../../../../node-agent/housekeeping/pod-use.js';
import { findLimitViolation } from '../../../../../node-agent/housekeeping/storage-limits.js';
import { type Observed, shortagesOf, parseThresholds } from '../../../../../node-agent/housekeeping/thresholds.js';
import { bytesToFree, unusedImages } from '../../../../../node-agent/housekeeping/unused-images.js';
import type { Pod } from '../../../../../schemas/meta/object.js';
import { type Mechanism, oneOf, type Pick, picksFor, someOf } from '../mechanism.js';

const Mi = 1024 ** 2;

/** Free and total capacity, with the field names of the kubelet's stats summary. */
interface Disk {
  readonly availableBytes: number;
  readonly capacityBytes: number;
  readonly inodesFree: number;
  readonly inodes: number;
}

interface PodStats {
  readonly podRef: { readonly uid: string };
  readonly memory: { readonly workingSetBytes: number };
  readonly process_stats: { readonly process_count: number };
  readonly containers: readonly {
    readonly name: string;
    readonly memory: { readonly workingSetBytes: number };
    readonly rootfs: { readonly usedBytes: number };
    readonly logs: { readonly usedBytes: number };
  }[];
  readonly volume: readonly { readonly name: string; readonly usedBytes: number; readonly inodesUsed: number }[];
  readonly 'ephemeral-storage': { readonly usedBytes: number };
}

interface Crisis {
  readonly hard: Readonly<Record<string, string>>;
  readonly hasImageDisk: boolean;
  readonly summary: {
    readonly node: {
      readonly memory: { readonly availableBytes: number; readonly workingSetBytes: number };
      readonly fs: Disk;
      readonly runtime: { readonly imageFs: Disk };
      readonly rlimit: { readonly maxpid: number; readonly curproc: number };
    };
    readonly pods: readonly PodStats[];
  };
  readonly pods: readonly Pod[];
  readonly newcomer: Pod;
}

const PRIORITIES = [undefined, 0, 0, 10, -5, 2_000_000_000];
const DISK = 'ephemeral-storage';

/** All sizes differ, because the kubelet breaks ties arbitrarily. */
const sized = (pick: Pick, index: number, unit: number): number => (pick(200) * 16 + index + 1) * unit + pick(3) * 512;

function quantities(pick: Pick): object {
  const memory = pick(2) === 0 && { memory: oneOf(pick, ['64Mi', '0.5G', '1Gi', '100000']) };
  return { ...memory, ...(pick(3) === 0 && { [DISK]: oneOf(pick, ['1Gi', '500M', '2000Mi', '3e9']) }) };
}

function podOf(pick: Pick, name: string): Pod {
  const containers = Array.from({ length: 1 + pick(2) }, (_, i) => ({
    name: `c${i}`,
    resources: {
      requests: quantities(pick),
      ...(pick(4) === 0 && { limits: { [DISK]: oneOf(pick, ['1Gi', '2.5G']) } }),
    },
  }));
  const sizeLimit = oneOf(pick, [undefined, undefined, '0', '1Gi', '1.5Gi']);
  const emptyDir = { ...(sizeLimit && { sizeLimit }) };
  const priority = oneOf(pick, PRIORITIES);
  const tolerations = [{ key: `node.kubernetes.io/${oneOf(pick, ['memory', 'disk'])}-pressure`, operator: 'Exists' }];
  return {
    metadata: { name, uid: name },
    spec: {
      containers,
      volumes: [{ name: 'v', emptyDir }],
      ...(priority !== undefined && { priority }),
      ...(pick(8) === 0 && { overhead: { memory: '64Mi' } }),
      ...(pick(8) === 0 && { resources: { requests: { memory: '256Mi' } } }),
      ...(pick(4) === 0 && { tolerations }),
    },
  } as unknown as Pod;
}

function statsOf(pick: Pick, pod: Pod, index: number): PodStats {
  const containers = pod.spec.containers.map(({ name }) => ({
    name,
    memory: { workingSetBytes: pick(1_000) * Mi },
    rootfs: { usedBytes: sized(pick, index, 128 * 1024) },
    logs: { usedBytes: pick(50) * Mi },
  }));
  const volume = [{ name: 'v', usedBytes: sized(pick, index, Mi / 2), inodesUsed: sized(pick, index, 1_000) }];
  const written = containers.reduce((sum, { rootfs, logs }) => sum + rootfs.usedBytes + logs.usedBytes, 0);
  return {
    podRef: { uid: pod.metadata.uid },
    memory: { workingSetBytes: sized(pick, index, Mi) },
    process_stats: { process_count: sized(pick, index, 1) },
    containers,
    volume,
    'ephemeral-storage': { usedBytes: written + volume[0]!.usedBytes },
  };
}

const diskOf = (pick: Pick, isShort: boolean): Disk => ({
  availableBytes: isShort ? pick(1_000) * Mi + 7 : 50_000 * Mi,
  capacityBytes: 100_000 * Mi + pick(5_000),
  inodesFree: 900_000,
  inodes: 1_000_000,
});

const useOf = (stats: PodStats): PodFootprintUsage => ({
  memoryBytes: stats.memory.workingSetBytes,
  processes: stats.process_stats.process_count,
  containers: stats.containers.map(({ name, memory, rootfs, logs }) => ({
    name,
    memoryBytes: memory.workingSetBytes,
    layerBytes: rootfs.usedBytes,
    logBytes: logs.usedBytes,
  })),
  volumes: stats.volume.map(({ name, usedBytes, inodesUsed }) => ({ name, bytes: usedBytes, inodes: inodesUsed })),
});

/** At most one disk is short of one resource, because the kubelet picks arbitrarily among several. */
export const evictions: Mechanism<Crisis> = {
  name: 'evictions',
  program: 'kubelet',
  cases: 4_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const short = oneOf(pick, ['none', 'none', 'memory', 'fs', 'imageFs', 'inodes', 'pids']);
    const hasImageDisk = short === 'imageFs' || pick(2) === 0;
    const pods = Array.from({ length: 1 + pick(5) }, (_, i) => podOf(pick, `p${i}`));
    const unknown = pick(20);
    const fs = { ...diskOf(pick, short === 'fs'), ...(short === 'inodes' && { inodesFree: pick(50_000) }) };
    const availableBytes = short === 'memory' || pick(8) === 0 ? pick(100) * Mi + 5 : 4_000 * Mi;
    return {
      hard: {
        'memory.available': '100Mi',
        'nodefs.available': oneOf(pick, ['10%', '12.5%', '1e9', '1.5Gi']),
        'nodefs.inodesFree': '5%',
        'imagefs.available': '15%',
        'pid.available': '1k',
      },
      hasImageDisk,
      summary: {
        node: {
          memory: { availableBytes, workingSetBytes: 4_000 * Mi },
          fs,
          runtime: { imageFs: diskOf(pick, short === 'imageFs') },
          rlimit: { maxpid: 32_768, curproc: short === 'pids' ? 32_000 : 200 },
        },
        pods: pods.flatMap((pod, i) => (i === unknown ? [] : [statsOf(pick, pod, i)])),
      },
      pods,
      newcomer: podOf(pick, 'new'),
    };
  },
  answer({ hard, hasImageDisk, summary, pods, newcomer }) {
    const thresholds = parseThresholds(
      Object.entries(hard)
        .map((pair) => pair.join('<'))
        .join(),
    );
    const { memory, fs, runtime, rlimit } = summary.node;
    const bytes = (disk: Disk): Observed => ({ capacity: disk.capacityBytes, available: disk.availableBytes });
    const shortages = shortagesOf(thresholds, {
      'memory.available': {
        capacity: memory.availableBytes + memory.workingSetBytes,
        available: memory.availableBytes,
      },
      'nodefs.available': bytes(fs),
      'nodefs.inodesFree': { capacity: fs.inodes, available: fs.inodesFree },
      'imagefs.available': bytes(runtime.imageFs),
      'pid.available': { capacity: rlimit.maxpid, available: rlimit.maxpid - rlimit.curproc },
    });
    const using = pods.map((pod): UsingPod => {
      const stats = summary.pods.find(({ podRef }) => podRef.uid === pod.metadata.uid);
      return { pod, use: stats && useOf(stats) };
    });
    const evicted = using.flatMap(({ pod, use }) => {
      const why = use && findLimitViolation(pod, use, hasImageDisk);
      return why ? [`${pod.metadata.name} 1 Failed Evicted ${why}`] : [];
    });
    const [shortage] = shortages;
    const first = shortage && evicted.length === 0 ? evictionOrder(using, shortage, hasImageDisk)[0] : undefined;
    if (shortage && first) {
      const why = evictionMessage(first, shortage);
      evicted.push(
        `${first.pod.metadata.name} 1 Failed Evicted ${why}`,
        `DisruptionTarget TerminationByKubelet ${why}`,
      );
    }
    const pressures = [...new Set(shortages.map(({ pressure }) => pressure))];
    const told = (['MemoryPressure', 'DiskPressure', 'PIDPressure'] as const).map((one) => pressures.includes(one));
    const refused = findPressureRejection(pressures, newcomer);
    return [...evicted, told.join(' '), refused ? `false ${refused.reason}` : 'true '].join('\n');
  },
};

interface FullDisk {
  readonly disk: { readonly capacityBytes: number; readonly availableBytes: number };
  readonly images: readonly {
    readonly id: string;
    readonly bytes: number;
    readonly ageSeconds: number;
    /** 0 if the image was never used. */
    readonly idleSeconds: number;
    readonly inUse: boolean;
  }[];
}

export const cleanedImages: Mechanism<FullDisk> = {
  name: 'unused-images',
  program: 'kubelet',
  cases: 2_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const ids = someOf(pick, ['a', 'b', 'c', 'd', 'e', 'f']);
    return {
      disk: { capacityBytes: 10_000 * Mi + pick(99), availableBytes: pick(2_400) * Mi + pick(99) },
      images: ids.map((id, i) => ({
        id,
        bytes: pick(800) * Mi,
        ageSeconds: oneOf(pick, [30, 90, 200, 1_000, 5_000]) + i,
        idleSeconds: oneOf(pick, [0, 0, 10, 150, 900]),
        inUse: pick(4) === 0,
      })),
    };
  },
  answer({ disk, images }) {
    const nowMs = 1e12;
    const ago = (seconds: number) => nowMs - seconds * 1_000;
    const pulled = images.map(
      ({ id, ageSeconds, idleSeconds }) =>
        [
          `docker.io/library/${id}:latest`,
          { id, pulledAtMs: ago(ageSeconds), usedAtMs: idleSeconds > 0 ? ago(idleSeconds) : 0 },
        ] as const,
    );
    const inUse = new Set(images.filter((image) => image.inUse).map(({ id }) => id));
    const stored = images.map(({ id }) => ({ id, names: [`${id}:latest`] }));
    const wanted = bytesToFree(
      { capacity: disk.capacityBytes, available: disk.availableBytes },
      { highPercent: 85, lowPercent: 80 },
    );
    const removed: string[] = [];
    let freed = 0;
    for (const { id } of unusedImages(stored, new Map(pulled), inUse, nowMs)) {
      if (freed >= wanted) break;
      removed.push(id);
      freed += images.find((image) => image.id === id)!.bytes;
    }
    return [...removed, freed < wanted ? `short ${freed}` : ''].join('\n');
  },
};
