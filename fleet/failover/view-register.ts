/** The port for consensus: a single value that a majority of the control-plane nodes agrees on. */
import type { FleetView } from './view.js';

export interface ReadView {
  readonly view: FleetView | undefined;
  /** Changes with each write. */
  readonly version: string;
}

export interface ViewRegister {
  /** A linearizable read. Throws if no majority responds in time. */
  read(): Promise<ReadView>;
  /**
   * Writes `view` if the value is still at `version`, and resolves with whether it did. Throws if the outcome is
   * unknown.
   */
  swap(version: string, view: FleetView): Promise<boolean>;
}
