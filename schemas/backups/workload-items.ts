/** The host paths, images and other storage of the inventory. Pure. */
import { keyOf, keyOfObject, type KubeObject } from '../meta/object.js';
import { isTerminalPhase } from '../meta/pod-phase.js';
import { stackOf } from '../stacks/stack-labels.js';
import { shellWord } from '../text/shell-word.js';
import { summarizeBackup } from './claim-backup.js';
import { coverageFrom, NOT_ENABLED } from './claim-items.js';
import { hostPathUidOf, recordNameOf } from './host-paths.js';
import type { Coverage, InventoryItem, InventorySource } from './inventory.js';
import { BACKUP_ACCEPT_GAP, BACKUP_INCLUDE, type VolumeBackupStatus } from './volume-backup.js';
import {
  acceptsGap,
  hostPathMethodOf,
  type Need,
  needsOf,
  hostPathsOf,
  isTopWorkload,
  pinnedNodeOf,
  podSpecOf,
  projectDirectoryOf,
  settingsOf,
} from './workload-needs.js';

interface Use {
  readonly workload: KubeObject;
  readonly need: Need;
  readonly isAccepted: boolean;
}

const CAUSES: Readonly<Record<Need['kind'], string>> = {
  HostPath: "only a stack's bind mounts below its project directory are included by default",
  Storage: 'backups include only built-in claims and host paths',
  Image: 'it is never pulled, so only its node has it',
};

const hasEnded = ({ status }: KubeObject): boolean => isTerminalPhase(status?.phase);

/** Keeps the entries that the annotation has. */
function annotateCommand({ workload, need }: Use, key: string): string {
  const entry = need.kind === 'Image' ? need.name.replace(/:[^:/]*$/, '') : need.name;
  const setting = shellWord(`${key}=${[...settingsOf(workload, key), entry].join(',')}`);
  const { kind, metadata } = workload;
  return `\`kubectl annotate --overwrite ${kind.toLowerCase()} ${metadata.name} -n ${metadata.namespace} ${setting}\``;
}

function fixOf(use: Use): string {
  const remedies: Record<Need['kind'], string> = {
    HostPath: `include it with ${annotateCommand(use, BACKUP_INCLUDE)}`,
    Storage: 'move the data to a claim',
    Image: `push it to a registry${stackOf(use.workload) ? ' with `troupe stack deploy --push`' : ''}`,
  };
  return `${remedies[use.need.kind]}, or accept the gap with ${annotateCommand(use, BACKUP_ACCEPT_GAP)}`;
}

class WorkloadItems {
  readonly #records: ReadonlyMap<string, VolumeBackupStatus | undefined>;
  readonly #namespaces: ReadonlyMap<string, KubeObject>;
  /** By namespace and host path: the nodes of the pods that mount it. */
  readonly #podNodes = new Map<string, Set<string>>();

  constructor(private readonly source: InventorySource) {
    this.#records = new Map(source.records.map((record) => [keyOfObject(record), record.status]));
    this.#namespaces = new Map(source.namespaces.map((one) => [one.metadata.name, one]));
    for (const pod of source.workloads) {
      const { kind, metadata, spec } = pod;
      if (kind !== 'Pod' || !spec.nodeName || hasEnded(pod)) continue;
      for (const name of hostPathsOf(pod)) {
        const key = keyOf(metadata.namespace, name);
        this.#podNodes.set(key, (this.#podNodes.get(key) ?? new Set<string>()).add(spec.nodeName));
      }
    }
  }

  list(): InventoryItem[] {
    const workloads = this.source.workloads.filter((one) => isTopWorkload(one) && !hasEnded(one));
    const uses = workloads.flatMap((workload) =>
      needsOf(workload).map((need) => ({ workload, need, isAccepted: this.#isAccepted(workload, need) })),
    );
    const groups = Map.groupBy(uses, ({ workload, need }) => keyOf(workload.metadata.namespace, need.description));
    return Array.from(groups.values(), (group) => this.#itemOf(group));
  }

  #isAccepted(workload: KubeObject, need: Need): boolean {
    const namespace = this.#namespaces.get(workload.metadata.namespace ?? '');
    if (need.kind === 'HostPath' && hostPathMethodOf(workload) === 'Skip') return true;
    return acceptsGap(workload, need) || (namespace !== undefined && acceptsGap(namespace, need));
  }

  #itemOf(uses: readonly Use[]): InventoryItem {
    const included = uses.find(({ need, isAccepted }) => need.isIncluded && !isAccepted);
    const { workload, need } = included ?? uses[0]!;
    const { kind, name, description } = need;
    const [namespace, stack] = [workload.metadata.namespace ?? '', stackOf(workload)];
    const record = included && recordNameOf(name);
    const status = record ? this.#records.get(keyOf(namespace, record)) : undefined;
    const nodes = this.#nodesOf(uses, status);
    const names = [workload, ...uses.map((use) => use.workload)].map((one) => `${one.kind}/${one.metadata.name}`);
    return {
      kind,
      namespace,
      name,
      description,
      objects: [...new Set(names)],
      record,
      nodes,
      stack: stack === undefined ? undefined : { name: stack, directory: projectDirectoryOf(workload) },
      ...(included ? this.#coverageOfIncluded(included, nodes, status) : coverageOfOthers(uses)),
    };
  }

  /** A workload that has neither a pod nor a pin left its data where the last backup found it. */
  #nodesOf(uses: readonly Use[], status: VolumeBackupStatus | undefined): string[] {
    const { workload, need } = uses[0]!;
    const pins = uses.flatMap((use) => pinnedNodeOf(podSpecOf(use.workload)!) ?? []);
    const nodes = new Set([...(this.#podNodes.get(keyOf(workload.metadata.namespace, need.name)) ?? []), ...pins]);
    const recorded = status?.node ?? status?.snapshots?.at(-1)?.node;
    return nodes.size === 0 && recorded ? [recorded] : [...nodes].sort();
  }

  #coverageOfIncluded(use: Use, nodes: readonly string[], status: VolumeBackupStatus | undefined): Coverage {
    const { policy } = this.source;
    if (policy === null) return NOT_ENABLED;
    const acceptance = `move the data to a claim, or accept the gap with ${annotateCommand(use, BACKUP_ACCEPT_GAP)}`;
    // A run records this too, for those who do not list the pods.
    if (nodes.length > 1 || (status?.result === 'NotCovered' && !status.claimUid))
      return { state: 'Uncovered', message: 'several nodes each have their own', fix: acceptance };
    if (nodes.length === 0) return { state: 'Pending', message: 'no pod has mounted it yet' };
    const uid = hostPathUidOf(use.need.name, nodes[0]!);
    const backup = summarizeBackup({ uid }, status, policy?.spec.targetId);
    const coverage = coverageFrom(backup, use.workload.metadata.namespace ?? '', acceptance);
    const isOwn = coverage.last?.hostPath === use.need.name && coverage.last.node === nodes[0];
    if (coverage.state === 'Pending' || (coverage.state === 'Covered' && !isOwn))
      return { state: 'Pending', message: `no backup has included it on node ${nodes[0]} yet`, fix: coverage.fix };
    return isOwn ? coverage : { ...coverage, last: undefined };
  }
}

function coverageOfOthers(uses: readonly Use[]): Coverage {
  if (uses.some(({ isAccepted }) => isAccepted)) return { state: 'Accepted', message: 'the gap is accepted' };
  const writer = uses.find(({ need }) => !need.isReadOnly);
  if (!writer) return { state: 'ReadOnly', message: 'no container changes it' };
  return { state: 'Uncovered', message: CAUSES[writer.need.kind], fix: fixOf(writer) };
}

export const workloadItems = (source: InventorySource): InventoryItem[] => new WorkloadItems(source).list();
