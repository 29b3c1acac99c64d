/**
 * A machine without Docker: network and mount namespaces with their own /run, /etc and /var/log. Whatever still runs in
 * them is killed when the test's process exits, however it does.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { promisify } from 'node:util';
import { hideKubeletDirectory } from '../../../tools/test-runner/test-engine.js';

export interface BareMachine {
  /** A process in the namespaces. */
  readonly pid: number;
  /** Is deleted with the machine. */
  readonly directory: string;
  /** The prefix that runs a command on the machine. */
  readonly entering: readonly string[];
  /** Runs a shell script with these arguments, and returns its output. */
  sh(script: string, ...args: string[]): Promise<string>;
  stop(): Promise<void>;
}

/** Hides the places where a containerd and its node write. */
export const OWN_DIRECTORIES = `
mount -t tmpfs -o mode=755 tmpfs /run && mount -t tmpfs -o mode=755 tmpfs /var/log || exit 1
`;

/** `$1` is the machine's directory. Containers have other namespaces, but their parents are the shims. */
const script = (setUp: string) => `
${hideKubeletDirectory}
${setUp}
${OWN_DIRECTORIES}
mkdir /run/etc /run/etc-work && mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/etc-work overlay /etc || exit 1
rm -f /etc/resolv.conf && echo 'nameserver 127.0.0.1' > /etc/resolv.conf
for program in /usr/bin/docker* /usr/sbin/docker*; do [ ! -f "$program" ] || mount --bind /dev/null "$program"; done
mount --make-rshared /
busybox ip link set lo up
busybox ip link add outside type bridge
busybox ip address add 192.168.77.2/24 dev outside
busybox ip link set outside up
echo ready
read -r _
for process in /proc/[0-9]*; do
  [ "$process/ns/mnt" -ef /proc/$$/ns/mnt ] && [ "$process" != /proc/$$ ] || continue
  kill -9 $(cat "$process"/task/*/children) "\${process#/proc/}"
done 2> /dev/null
`;

/** Requires root. `setUp` are shell commands that run early in the new mount namespace. */
export async function startBareMachine(setUp = ''): Promise<BareMachine> {
  const directory = mkdtempSync('/var/tmp/troupe-bare-');
  // The directory is deleted from outside, where nothing is mounted in it.
  const outer = 'unshare --net --mount --propagation=slave sh -c "echo \\$\\$; $1" machine "$0"; rm -rf "$0"';
  const shell = spawn('sh', ['-c', outer, directory, script(setUp)], {
    detached: true,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(shell, 'exit');
  let output = '';
  for await (const chunk of shell.stdout) if ((output += String(chunk)).endsWith('ready\n')) break;
  if (!output.endsWith('ready\n')) throw new Error('failed to create the namespaces of a machine');
  const pid = Number.parseInt(output, 10);
  const enter = [
    `--net=/proc/${pid}/ns/net`,
    `--mount=/proc/${pid}/ns/mnt`,
    'env',
    '-u',
    'DOCKER_HOST',
    `--chdir=${process.cwd()}`,
  ];
  return {
    pid,
    directory,
    entering: ['nsenter', ...enter],
    sh: async (text, ...args) =>
      (await promisify(execFile)('nsenter', [...enter, 'sh', '-ec', text, 'sh', ...args])).stdout,
    async stop() {
      shell.stdin.end();
      await exited;
    },
  };
}
