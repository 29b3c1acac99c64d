/** A fleet with one control-plane node, and workers at a remote site behind an uplink that the scenario controls. */
import type { Progress } from '../../../../server/process/progress.js';
import type { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import type { Uplink } from '../../../../tools/lab/uplink.js';
import { mustRunOn, parseJoinToken } from '../../../harness/lab/machine-commands.js';

export interface EdgeLab {
  readonly lab: BareLab;
  /** The machine for the control plane, `m1`. */
  readonly hub: LabMachine;
  /** The machines behind the uplink: `m2`, `m3` and so on. */
  readonly remote: readonly LabMachine[];
  readonly uplink: Uplink;
  readonly progress: Progress;
  /** The scenario's parts that are to run. */
  readonly parts: readonly string[];
}

export interface EdgeScenario {
  /** The number of machines before the uplink, for the control plane. One by default. */
  readonly hubMachines?: number;
  readonly remoteMachines: number;
  /** Whether the machines have Docker Engines. */
  readonly hasEngine: boolean;
  /** The argument `SCENARIO:PART,PART` selects some of these. */
  readonly parts?: readonly string[];
  /** Rejects if a check fails. Troupe is not installed on any machine yet. */
  run(edge: EdgeLab): Promise<void>;
}

export interface FleetFlags {
  /** By default the hub simulates its containers, so only the remote machines run real ones. */
  readonly hubRuntime?: 'simulated' | 'docker';
  readonly init?: readonly string[];
  /** For `troupe machines token`. */
  readonly token?: readonly string[];
  readonly join?: readonly string[];
}

export async function createFleet({ hub, remote, progress }: EdgeLab, flags: FleetFlags = {}): Promise<void> {
  const { hubRuntime = 'simulated', init = [], token = [], join = [] } = flags;
  await progress.step('init', () => mustRunOn(hub, 'init', '--runtime', hubRuntime, ...init));
  const printed = await mustRunOn(hub, 'machines', 'token', '--uses', String(remote.length), ...token);
  await progress.step('join', () =>
    Promise.all(remote.map((machine) => mustRunOn(machine, 'join', parseJoinToken(printed), ...join))),
  );
}
