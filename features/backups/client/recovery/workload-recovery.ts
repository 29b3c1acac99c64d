/** The part of a recovery that is not about built-in claims: host paths, pins and images. Every step can be repeated. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import type { LocalCluster } from '../../cluster/local-cluster.js';
import { labelOf } from '../../../../schemas/backups/inventory.js';
import { directoryOfVolume } from '../../../../schemas/kinds/storage/directory-volumes.js';
import type { KubeObject, PersistentVolume } from '../../../../schemas/meta/object.js';
import { namespaceOf } from '../../../../schemas/stacks/object-names.js';
import { nameInAdvice } from '../../../../schemas/text/advice-text.js';
import { commandLine } from '../../../../server/process/command-line.js';
import { runningCluster } from '../../../../server/process/run-file.js';
import { stderr } from '../../../../server/process/terminal.js';
import { listItems } from '../cluster/list-items.js';
import type { BackupItem } from '../target/backup-contents.js';
import { type Hold, Holds } from '../host-paths/holds.js';
import { describeKept, type HostPathRestorer } from '../host-paths/host-path-restorer.js';
import { hasData } from '../host-paths/plan-holds.js';
import { describeRefused, findWriteRefusal } from '../host-paths/write-refusal.js';
import { NODES } from './lost-nodes.js';
import { movedPins, movePins, recreatePods } from '../cluster/move-pins.js';
import { readJournal, updateJournal } from './recovery-journal.js';

/** Each line names one item. */
export interface Shortfalls {
  /** Its pods stay down. */
  readonly down: readonly string[];
  /** It is older than the backup or not in it, but keeps no pod down. */
  readonly gaps: readonly string[];
}

export class WorkloadRecovery {
  readonly #holds: Holds;

  constructor(
    private readonly cluster: LocalCluster,
    /** Resolves with undefined if this machine's engine lacks the image. */
    private readonly inspectImage: (image: string) => Promise<object | undefined>,
  ) {
    this.#holds = new Holds(cluster);
  }

  /** Restores the paths that the backup's pods write to. Needs no running cluster. One that is not restored stays held. */
  async restoreAdmittedHostPaths(restorer: HostPathRestorer): Promise<void> {
    for (const hold of this.#holds.list()) if (hold.snapshot && hold.isAdmitted) await this.#restore(hold, restorer);
  }

  /** Restores the paths of stopped and deleted workloads, if admission lets their namespace's pods write there. */
  async restoreOtherHostPaths(client: ClusterClient, restorer: HostPathRestorer): Promise<void> {
    for (const hold of this.#holds.list().filter(({ snapshot, isAdmitted }) => snapshot && !isAdmitted)) {
      const refusal = await findWriteRefusal(client, hold);
      const line = refusal && describeRefused(hold.path, refusal, this.#holds.commandFor(hold));
      if (!line) await this.#restore(hold, restorer);
      else if (hold.isUnused || hasData(hold.path)) this.#keep(hold, line);
      else this.#holds.putRefused(hold, line);
    }
  }

  async #restore(hold: Hold, restorer: HostPathRestorer): Promise<void> {
    const result = await restorer
      .restore(hold.path, hold.snapshot!)
      .catch(({ message }: Error) => void stderr.line(message));
    if (result?.kind === 'restored') this.#holds.release(hold);
    // Files that are all there, but differ, are probably newer.
    else if (result?.isComplete)
      this.#keep(hold, describeKept(hold.path, result.changed, this.#holds.commandFor(hold, '--overwrite')));
    else if (result) this.#holds.putUndecided(hold, result.changed);
  }

  /** Leaves the path as it is, and lets its pods start. `line` says why. */
  #keep(hold: Hold, line: string): void {
    updateJournal(this.cluster, { kept: { ...readJournal(this.cluster)!.kept, [hold.path]: line } });
    this.#holds.release(hold);
  }

  /** Call it once the lost nodes are removed. `node` is this machine's. */
  async finish(client: ClusterClient, node: string): Promise<Shortfalls> {
    const {
      replaced,
      workers,
      awaited,
      formerNodes = [],
      barePods = [],
      flawed = [],
      kept = {},
    } = readJournal(this.cluster)!;
    const present = (await listItems<KubeObject>(client, NODES)).map(({ metadata }) => metadata.name);
    const lost = [...replaced, ...workers, ...formerNodes].filter((name) => ![...present, ...awaited].includes(name));
    for (const hold of this.#holds.list())
      if (hold.workers?.some((name) => !lost.includes(name))) this.#holds.release(hold);
    const stuck = [
      ...(await movePins(client, lost, node)),
      ...(await recreatePods(client, barePods, lost, node)),
      ...(await findPinnedVolumes(client, lost, node)),
    ];
    updateJournal(this.cluster, { barePods: barePods.filter(({ spec }) => awaited.includes(spec.nodeName)) });
    const holds = this.#holds.list();
    const wasHere = ({ nodes = [] }: BackupItem) =>
      nodes.length === 0 || nodes.some((one) => one === node || lost.includes(one));
    const images: string[] = [];
    for (const item of flawed.filter((one) => one.kind === 'Image' && wasHere(one)))
      if (!(await this.#hasImage(item.name))) images.push(this.#describeImage(item));
    const isGap = (item: BackupItem) =>
      item.kind !== 'Image' &&
      !['Accepted', 'ReadOnly'].includes(item.state) &&
      !holds.some(({ namespace, path }) => namespace === item.namespace && path === item.name);
    return {
      down: [...holds.map(({ message }) => message), ...images, ...stuck],
      gaps: [...Object.values(kept), ...flawed.filter(isGap).map(describeGap)],
    };
  }

  /** False if that is unknown. */
  async #hasImage(image: string): Promise<boolean> {
    if ((runningCluster(this.cluster.data)?.runtime ?? 'docker') !== 'docker') return false;
    return (await this.inspectImage(image).catch(() => undefined)) !== undefined;
  }

  #describeImage({ namespace, name, objects, stack }: BackupItem): string {
    const subject = `${namespace}/${objects[0]} needs the image ${nameInAdvice(name)}, which no backup has`;
    if (!stack) return `${subject}. Build or load it on this machine.`;
    const flags = [
      ...(stack.directory === undefined ? [] : ['--project-directory', stack.directory]),
      ...(namespaceOf(stack.name) === namespace ? [] : ['-n', namespace]),
      ...(this.cluster.fleet ? [] : ['--data', this.cluster.data]),
    ];
    const deploy = commandLine('stack', ['deploy', stack.name, ...flags]);
    return `${subject}. Put the project back, and build it again: \`${deploy}\`.`;
  }
}

const describeGap = (item: BackupItem): string =>
  `${labelOf(item)} ${item.snapshot ? `is from ${item.snapshot.time}` : 'is not in the backup'}: ${item.flaw}.`;

/** The node of a PersistentVolume cannot change. */
async function findPinnedVolumes(client: ClusterClient, lost: readonly string[], node: string): Promise<string[]> {
  const volumes = await listItems<PersistentVolume>(client, '/api/v1/persistentvolumes');
  return volumes.flatMap((volume) => {
    const { nodeAffinity, claimRef, local, hostPath } = volume.spec;
    const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: nodeAffinity?.required } };
    if (directoryOfVolume(volume) || volume.status?.phase !== 'Bound') return [];
    if (!movedPins({ affinity }, (name) => lost.includes(name), node)) return [];
    const { name } = volume.metadata;
    const commands = [
      `kubectl get pv ${name} -o yaml > ${name}.yaml`,
      `kubectl delete pv ${name} --wait=false`,
      `kubectl patch pv ${name} -p '{"metadata":{"finalizers":null}}'`,
    ];
    return `${claimRef?.namespace}/${claimRef?.name} has the volume ${name} on a lost node. Put its data in ${(local ?? hostPath)?.path}, run \`${commands.join(' && ')}\`, set the node in that file to ${node}, and run \`kubectl create -f ${name}.yaml\`.`;
  });
}
