/**
 * The systemd unit for `troupe run`. It sets no privilege restrictions, because each child process drops different
 * ones.
 */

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
Restart=always
RestartSec=1
LimitNOFILE=262144
# With --runtime containerd, each pod's shim has a dozen threads in this unit.
TasksMax=infinity

[Install]
WantedBy=multi-user.target
`;
