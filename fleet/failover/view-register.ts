/** The port to the vote: one value that most control machines agree on. */
import type { FleetView } from './view.js';

export interface ReadView {
  readonly view: FleetView | undefined;
  /** Changes with each write. */
  readonly version: string;
}

export interface ViewRegister {
  /** What is true at a moment while it is asked for. Throws where no majority answers in time. */
  read(): Promise<ReadView>;
  /** Writes if nobody has since that version, and says whether it has. Throws where that is unknown. */
  swap(version: string, view: FleetView): Promise<boolean>;
}
