/** The systemd unit that runs `troupe enrolment run` at boot. Its files are written directly, so that a chroot works. */
import { rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { ENROLMENT_FILE } from './enrolment-file.js';

export const ENROLMENT_UNIT = '/etc/systemd/system/troupe-enrolment.service';
const LINK = '/etc/systemd/system/multi-user.target.wants/troupe-enrolment.service';

/** A simple service, so that the boot does not wait for the network or for an approval. */
const unitText = (command: readonly string[]): string => `[Unit]
Description=Join this machine to its Troupe cluster
ConditionPathExists=${ENROLMENT_FILE}
Wants=network-online.target
After=network-online.target docker.service
StartLimitIntervalSec=0

[Service]
ExecStart=${command.join(' ')}
OOMPolicy=continue
Restart=on-failure
RestartSec=60

[Install]
WantedBy=multi-user.target
`;

export function installEnrolmentUnit(): void {
  ensureDirectory(path.dirname(LINK), 0o755);
  // SELinux lets systemd execute env, but not a Node.js binary in /usr/local/lib or in a home directory.
  const command = ['/usr/bin/env', process.execPath, ...process.execArgv, process.argv[1]!, 'enrolment', 'run'];
  writeFileAtomicSync(ENROLMENT_UNIT, unitText(command), 0o644);
  rmSync(LINK, { force: true });
  symlinkSync(ENROLMENT_UNIT, LINK);
}

export function removeEnrolmentUnit(): void {
  for (const file of [LINK, ENROLMENT_UNIT]) rmSync(file, { force: true });
}
