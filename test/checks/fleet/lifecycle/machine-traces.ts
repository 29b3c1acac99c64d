/**
 * The state that `troupe reset` must restore to what it was before `init` or `join`. The `packages` check tests a
 * complete Debian system.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';

export function tracesOn(machine: LabMachine): string {
  const addresses = execFileSync('nsenter', ['-n', '-t', machine.pid ?? '', 'busybox', 'ip', '-4', 'address'], {
    encoding: 'utf8',
  });
  return JSON.stringify({
    hasSettings: existsSync(machine.fileIn('etc/troupe')),
    data: readdirSync(machine.fileIn('var/lib')).toSorted(),
    users: ['etc/passwd', 'etc/group'].map((name) => readFileSync(machine.fileIn(name), 'utf8').match(/^troupe.*/gm)),
    addresses: addresses.match(/inet \S+/g),
  });
}
