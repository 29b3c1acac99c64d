import type { Progress } from '../../../../server/process/progress.js';
import type { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import type { StandInImage } from '../../../harness/lab/stand-in-images.js';
import type { AddonLab } from '../../../harness/addons/addon-lab.js';

/** Thrown by `obtain` if a program or a manifest cannot be had. The add-on is then listed as not run. */
export class NotObtainable extends Error {}

export interface AddonScenario {
  /** Downloads and builds the programs, before the lab starts. */
  obtain(progress: Progress): Promise<readonly StandInImage[]>;
  /** Resolves when the add-on is ready. */
  install(lab: AddonLab): Promise<void>;
  /** The add-on's main job, in a new namespace. It runs again after a restart of the control plane. */
  use(k: KubectlSession, lab: AddonLab): Promise<void>;
  /** A last part of the job, which is too expensive to run twice. */
  finish?(lab: AddonLab): Promise<void>;
  /** For an add-on that disturbs others, as by cutting a worker's power. It comes last, with no other at work. */
  readonly runsAlone?: boolean;
  /** Match `LINE: MESSAGE` of audit errors that the scenario provokes, or that Kubernetes would give the add-on too. */
  readonly expectedErrors?: readonly RegExp[];
}
