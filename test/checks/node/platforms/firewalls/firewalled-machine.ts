/** A lab machine with a firewall, and how to run a firewall's real programs on it. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { deadlineFor } from '../../../../harness/deadlines.js';

export interface FirewalledMachine {
  readonly machine: LabMachine;
  /** The firewall's rules and files as text. */
  configuration(): Promise<string>;
  /** What its administrator does to reload it. */
  reload(): Promise<unknown>;
  /** Makes the administrator's own rule reject a TCP port. Returns how to remove the rule. */
  deny(port: number): Promise<() => Promise<unknown>>;
}

/** Runs a shell script on the machine. Rejects with its output if it fails. */
export async function runScript({ pid }: LabMachine, script: string): Promise<string> {
  const options = { env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' }, timeout: deadlineFor(120_000) };
  return (await promisify(execFile)('nsenter', ['-a', '-t', pid!, 'sh', '-ec', script], options)).stdout;
}

/**
 * Mounts a writable copy of a Debian root on the machine, which shares /run and the listed directories of /etc with it.
 * Returns a function that runs a script in that root.
 */
export async function mountRoot(
  machine: LabMachine,
  root: string,
  shared: readonly string[] = [],
): Promise<(script: string) => Promise<string>> {
  await runScript(
    machine,
    `mount -t tmpfs tmpfs /mnt; cd /mnt; mkdir upper work root
    mount -t overlay overlay -o lowerdir=${root},upperdir=upper,workdir=work root
    cp /etc/protocols /etc/services root/etc
    for name in proc dev run; do mount --rbind /$name root/$name; done
    for name in ${shared.join(' ')}; do cp -a root/etc/$name /etc; mount --bind /etc/$name root/etc/$name; done`,
  );
  return (script) => runScript(machine, `chroot /mnt/root sh -ec '${script.replaceAll("'", "'\\''")}'`);
}

/** Docker's own rules are left out, since their order changes when it restarts. */
export const iptablesRules = (machine: LabMachine): Promise<string> =>
  runScript(machine, '{ iptables -S; ip6tables -S; } | grep -vi docker');
