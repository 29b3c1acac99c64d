/** What the operator knows: what was written where, and which backup was made when. Pure. */
import type { Volume, Workload } from './workloads.js';

export interface KnownSnapshot {
  readonly id: string;
  readonly time: string;
  readonly target: string;
  readonly content: string;
}

/** A volume from its creation to its deletion. One that is created again is another. */
interface KnownVolume extends Volume {
  readonly workload: Workload;
  /** Undefined once a restore could not bring it back. */
  readonly content: string | undefined;
  /** The content at the last backup that had to include it. */
  readonly backedUp?: string | undefined;
  /** What Troupe called each of these backups, the oldest first. */
  readonly snapshots: readonly KnownSnapshot[];
}

export interface Model {
  readonly volumes: readonly KnownVolume[];
  readonly deleted: readonly KnownVolume[];
}

export const EMPTY_MODEL: Model = { volumes: [], deleted: [] };

export const workloadsOf = ({ volumes }: Model): Workload[] => [...new Set(volumes.map(({ workload }) => workload))];

export const volumesOf = ({ volumes }: Model, workload: Workload): KnownVolume[] =>
  volumes.filter((volume) => volume.workload === workload);

/** Whether the workload exists, and has all its data. */
export function shouldRun(model: Model, workload: Workload): boolean {
  const volumes = volumesOf(model, workload);
  return volumes.length > 0 && volumes.every(({ content }) => content !== undefined);
}

export const changeVolumes = (model: Model, change: (volume: KnownVolume) => Partial<KnownVolume>): Model => ({
  ...model,
  volumes: model.volumes.map((volume) => ({ ...volume, ...change(volume) })),
});

export function addWorkload(model: Model, workload: Workload): Model {
  const added = workload.volumes.map((volume) => ({ ...volume, workload, content: '', snapshots: [] }));
  return { ...model, volumes: [...model.volumes, ...added] };
}

export const removeWorkload = (model: Model, workload: Workload): Model => ({
  volumes: model.volumes.filter((volume) => volume.workload !== workload),
  deleted: [...model.deleted, ...volumesOf(model, workload)],
});

/** `namespace` is undefined for a run of the whole cluster. */
export const belongsToRun = (volume: KnownVolume, namespace: string | undefined): boolean =>
  volume.kind !== 'host path' && (namespace === undefined || namespace === volume.workload.namespace);

/** Takes the model as it was at the last backup. */
export const afterRestore = (model: Model): Model => changeVolumes(model, ({ backedUp }) => ({ content: backedUp }));
