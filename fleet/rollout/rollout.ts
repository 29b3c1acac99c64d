/** The record of a rollout, and the messages about it between control-plane nodes and workers. */
import type { SignedManifest } from './package-manifest.js';

export interface MachineProgress {
  /** `Newer`: it runs a later version. `Skipped`: it failed, and the rollout was resumed without it. */
  readonly state: 'Downloading' | 'Restarting' | 'Upgraded' | 'Newer' | 'Failed' | 'Skipped';
  readonly message?: string | undefined;
  /** While it downloads or restarts: when it was offered the package, which identifies this attempt. */
  readonly offeredMs?: number;
  /** While it downloads or restarts: it fails unless it reports by this time. */
  readonly deadlineMs?: number;
  /** When it reported `Upgraded`. Its agent may still have been starting. */
  readonly upgradedMs?: number;
}

/** A cluster stores its latest rollout as one Secret, like its machine records. */
export interface Rollout {
  readonly package: SignedManifest;
  /** The site names and selectors of each stage. */
  readonly stages: readonly (readonly string[])[];
  readonly maxUnavailable: number;
  readonly phase: 'Running' | 'Paused' | 'Halted' | 'Aborted';
  /** Why it is halted. */
  readonly message?: string | undefined;
  /** The number of stages that have succeeded. Their remaining machines are upgraded when they return. */
  readonly succeeded: number;
  /** Machines that have not begun are absent. */
  readonly machines: Readonly<Record<string, MachineProgress>>;
}

/** Sent to a worker with its settings, for as long as it may download the package and restart. */
export interface UpgradeOffer extends SignedManifest {
  readonly offeredMs: number;
}

export const REPORTED_STATES = ['Downloading', 'Restarting', 'Upgraded', 'Newer', 'Failed'] as const;
export const MESSAGE_LENGTH_MAX = 400;

/** A worker restarts only after its report of `Restarting` has been accepted. */
export interface UpgradeReport {
  readonly offeredMs: number;
  readonly state: (typeof REPORTED_STATES)[number];
  readonly message?: string | undefined;
}
