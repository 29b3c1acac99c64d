/** Decides which host paths keep their pods down after a recovery, and says how each hold ends. */
import { existsSync, readdirSync } from 'node:fs';
import { isWithin, normalizePath } from '../../../../schemas/backups/host-paths.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { nameInAdvice } from '../../../../schemas/text/advice-text.js';
import type { BackupItem } from '../target/backup-contents.js';
import type { Hold, Holds } from './holds.js';

interface HoldFacts {
  readonly items: readonly BackupItem[];
  /** The PersistentVolumes that are not built in. */
  readonly volumes: readonly KubeObject[];
  /** The nodes that may still have their data. */
  readonly workers: readonly string[];
  readonly holds: Pick<Holds, 'commandFor'>;
}

/** A placeholder such as `.gitkeep` is not data. */
export function hasData(path: string): boolean {
  try {
    return readdirSync(path).some((name) => !/^\.(git)?keep$|^\.gitignore$|^lost\+found$/.test(name));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ENOENT';
  }
}

function holdOfData(item: BackupItem, path: string, { workers, holds }: HoldFacts): Hold | undefined {
  const { namespace, snapshot, flaw, nodes = [] } = item;
  const place = { namespace, path };
  const shown = nameInAdvice(path);
  const anyway = `To start without its data, run ${holds.commandFor(place, '--as-is')}.`;
  const isOfWorker = nodes.length > 0 && nodes.every((node) => workers.includes(node));
  if (!snapshot) {
    const message = `${shown} is missing, and has no backup: ${flaw}. Its pods in ${namespace} stay down. Once you have put the data there, or to start without it, run ${holds.commandFor(place, '--as-is')}.`;
    return hasData(path) && !isOfWorker ? undefined : { ...place, message, workers: isOfWorker ? nodes : undefined };
  }
  const restore = holds.commandFor(place);
  if (!isOfWorker) return { ...place, snapshot, message: `${shown} is not restored yet. Run ${restore}. ${anyway}` };
  // A worker must not decide what is written to this machine.
  const message = `${shown} was on the worker ${nodes[0]}. If you trust its files, restore them on this machine with ${restore}. ${anyway}`;
  return { ...place, message, workers: nodes };
}

function holdOfReadOnly({ namespace, name: path, stack, nodes = [] }: BackupItem, facts: HoldFacts): Hold | undefined {
  const place = { namespace, path };
  const restored = facts.items.filter(({ kind, snapshot }) => kind === 'HostPath' && snapshot).map(({ name }) => name);
  if (existsSync(path)) return undefined;
  // The restore of a path below it creates it, but without its own files.
  const isCreated = restored.some((one) => isWithin(path, one)) && !restored.some((one) => isWithin(one, path));
  const then = isCreated ? `run ${facts.holds.commandFor(place, '--as-is')}` : 'its pods start by themselves';
  const message = `${nameInAdvice(path)} is missing, which stack ${stack?.name} mounts read-only. Put it back, for example from the project's repository; then ${then}. If the project is elsewhere now, run \`troupe stack deploy ${stack?.name}\` there.`;
  const workers = nodes.every((node) => facts.workers.includes(node)) ? nodes : undefined;
  return { ...place, message, isReadOnly: true, endsWhenPresent: !isCreated, workers };
}

function holdOf(item: BackupItem, facts: HoldFacts): Hold | undefined {
  if (item.state === 'Accepted') return undefined;
  if (item.state === 'ReadOnly') return holdOfReadOnly(item, facts);
  if (item.kind === 'HostPath') return holdOfData(item, item.name, facts);
  if (item.kind !== 'Claim') return undefined;
  const { hostPath, local, nodeAffinity } = volumeOf(item, facts.volumes)?.['spec'] ?? {};
  const nodes = facts.workers.filter((name) => JSON.stringify(nodeAffinity ?? {}).includes(JSON.stringify(name)));
  const path: string | undefined = (hostPath ?? local)?.path;
  return path === undefined
    ? undefined
    : holdOfData({ ...item, nodes, snapshot: undefined }, normalizePath(path), facts);
}

const volumeOf = ({ namespace, name }: BackupItem, volumes: readonly KubeObject[]): KubeObject | undefined =>
  volumes.find(
    ({ spec: { claimRef }, status }) =>
      status?.phase === 'Bound' && claimRef?.namespace === namespace && claimRef.name === name,
  );

/** Parents come before what is below them. */
export const planHolds = (facts: HoldFacts): Hold[] =>
  facts.items.flatMap((item) => holdOf(item, facts) ?? []).sort((a, b) => a.path.length - b.path.length);
