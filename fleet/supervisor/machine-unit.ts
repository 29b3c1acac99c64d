/**
 * The systemd unit for `troupe run`. It sets no privilege restrictions, because each child process drops different
 * ones.
 */
import { existsSync, readFileSync } from 'node:fs';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { runVisibly } from '../../server/process/debian-install.js';
import { OOM_SCORES } from '../../server/process/oom-scores.js';
import { installStartScript } from '../versions/start-script.js';
import { readFormerUnitArguments } from '../../migrations/readers/fleet/supervisor/former-unit.js';

export const UNIT_NAME = 'troupe-machine.service';
export const unitFile = `/etc/systemd/system/${UNIT_NAME}`;

/** The unit does not run cli/troupe.sh, which sets the same variables and explains them. */
export const mallocSettings = {
  MALLOC_TRIM_THRESHOLD_: '131072',
  MALLOC_MMAP_THRESHOLD_: '65536',
  MALLOC_ARENA_MAX: '2',
} as const;
const environment = Object.entries(mallocSettings).map(([name, value]) => `${name}=${value}`);

/** The arguments in `command` must not contain quotes or spaces. */
export const machineUnit = (command: readonly string[], data: string): string => `[Unit]
Description=Troupe on this machine: all that belongs to its cluster
Wants=network-online.target
After=network-online.target docker.service containerd.service crio.service
RequiresMountsFor=${JSON.stringify(data)}
StartLimitIntervalSec=0

[Service]
Environment=${environment.join(' ')}
ExecStart=${command.join(' ')}
# Containers run on, and so does the HAProxy of Ingresses. All else ends with the main process.
KillMode=process
TimeoutStopSec=90
OOMScoreAdjust=${OOM_SCORES.supervisor}
# The supervisor restarts a process that the kernel kills for lack of memory.
OOMPolicy=continue
Restart=always
RestartSec=1
LimitNOFILE=262144
# With --runtime containerd, each pod's shim has a dozen threads in this unit.
TasksMax=infinity

[Install]
WantedBy=multi-user.target
`;

/** `args` begin with `run`. Restarts nothing. */
export async function installMachineUnit(data: string, args: readonly string[]): Promise<void> {
  writeFileAtomicSync(unitFile, machineUnit([...installStartScript(data), ...args], data), 0o644);
  await runVisibly('systemctl', ['daemon-reload']);
}

/** Makes this fleet's unit use the start script, if it does not yet. Restarts nothing. */
export async function updateMachineUnit(fleetFile: string, data: string): Promise<void> {
  const unit = existsSync(unitFile) ? readFileSync(unitFile, 'utf8') : '';
  const args = readFormerUnitArguments(unit);
  if (args?.[2] === fleetFile) await installMachineUnit(data, args);
}
