/** A Debian server in QEMU. It reaches no network; its shell, API and Ingress ports are forwarded from loopback. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { parseAmount } from '../../runner/parts.js';
import { deadlineFor } from '../../../harness/deadlines.js';
import type { DebianDisk } from './debian-disk.js';

const GUEST_PORTS = { shell: 2_323, api: 6_443, ingress: 80 };
export type Ports = Readonly<Record<keyof typeof GUEST_PORTS, number>>;

/** On a busy machine, each emulated processor spins while it waits for one that is not scheduled. */
const PROCESSORS = parseAmount('TROUPE_VM_CPUS', process.env['TROUPE_VM_CPUS'] ?? '2');
const BOOT_DEADLINE_MS = deadlineFor(40_000);
const SCRIPT_DEADLINE_MS = deadlineFor(60_000);
/** Without address randomization, QEMU can reuse the code that it has translated for an earlier process. */
const FAST_UNDER_EMULATION =
  'norandmaps nokaslr mitigations=off init_on_alloc=0 hardened_usercopy=off randomize_kstack_offset=off audit=0 nowatchdog preempt=none tsc=reliable';
/**
 * Overstates the processor's frequency and hides the timer that would correct it, so the machine's clock runs at about
 * a quarter of the real speed. Otherwise timers and heartbeats alone would keep the emulated processors busy. A
 * single processor needs a slower clock still.
 */
const SLOW_CLOCK = `tsc_early_khz=${PROCESSORS === 1 ? 20_000_000 : 12_000_000} pmtmr=0 nohpet`;
const KERNEL_LINE = `root=/dev/nvme0n1 rootwait rw console=ttyS0 quiet panic=-1 no_timer_check ${FAST_UNDER_EMULATION} ${SLOW_CLOCK}`;

export class DebianServer {
  #qemu: ChildProcess | undefined;

  /** `directory` holds the machine's disk and console log. */
  constructor(
    private readonly image: DebianDisk,
    readonly directory: string,
    readonly ports: Ports,
  ) {}

  /** Resolves when systemd has finished booting. The disk is created at the first boot. */
  async boot(kernelArguments = ''): Promise<void> {
    const [disk, log] = [path.join(this.directory, 'disk.raw'), path.join(this.directory, 'console.log')];
    if (!existsSync(disk)) await promisify(execFile)('cp', ['--sparse=always', this.image.disk, disk]);
    writeFileSync(log, '');
    const forwards = Object.entries(GUEST_PORTS).map(
      ([name, port]) => `hostfwd=tcp:127.0.0.1:${this.ports[name as keyof Ports]}-:${port}`,
    );
    const args = [
      // Newer models advertise vector and string instructions that are slower to emulate than their alternatives.
      ['-accel', 'tcg,thread=multi,tb-size=1024', '-cpu', 'Nehalem', '-smp', String(PROCESSORS), '-m', '3072'],
      ['-nodefaults', '-no-reboot', '-display', 'none', '-serial', `file:${log}`, '-device', 'virtio-rng-pci'],
      ['-drive', `file=${disk},format=raw,if=none,id=disk,cache=unsafe`, '-device', 'nvme,drive=disk,serial=1'],
      [
        '-netdev',
        `user,id=net,restrict=on,ipv6=off,${forwards.join()}`,
        '-device',
        'virtio-net-pci,netdev=net,romfile=',
      ],
      ['-kernel', this.image.kernel, '-append', `${KERNEL_LINE} ${kernelArguments}`],
    ];
    // QEMU exits with this process, however that ends.
    const qemu = spawn('setpriv', ['--pdeathsig', 'KILL', 'qemu-system-x86_64', ...args.flat()], {
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    this.#qemu = qemu;
    const endMs = performance.now() + BOOT_DEADLINE_MS;
    while (!(await this.answers())) {
      if (!this.#isOn() || performance.now() > endMs)
        throw new Error(`the virtual machine did not boot:\n${readFileSync(log, 'utf8').slice(-2_000)}`);
      await pause(1_000);
    }
    await this.run('systemctl is-system-running --wait || { systemctl --failed --no-pager; exit 1; }');
    // QEMU drops its address caches at each switch between processes.
    await this.run('cd /sys/kernel/debug/sched; echo NO_WAKEUP_PREEMPTION > features; echo 10000000 > base_slice_ns');
  }

  answers(): Promise<boolean> {
    return this.#request('true', undefined, 5_000).then(
      (output) => output.endsWith('exit 0\n'),
      () => false,
    );
  }

  /** Shuts down in order, as `reboot` does, and boots again. */
  async reboot(kernelArguments = ''): Promise<void> {
    await this.#request('systemctl reboot', undefined, SCRIPT_DEADLINE_MS).catch(() => {}); // The shell is stopped too.
    if (this.#isOn()) await once(this.#qemu!, 'exit', { signal: AbortSignal.timeout(BOOT_DEADLINE_MS) });
    await this.boot(kernelArguments);
  }

  /** Runs a shell script as root and returns its output. Rejects with the output if a command fails. */
  async run(script: string, input?: Uint8Array): Promise<string> {
    const answer = await this.#request(script, input, SCRIPT_DEADLINE_MS);
    const [, output = answer, code] = /^(.*)\nexit (\d+)\n$/s.exec(answer) ?? [];
    if (code !== '0') throw new Error(`this script failed in the virtual machine:\n${script.trim()}\n\n${output}`);
    return output.trim();
  }

  async write(file: string, content: Uint8Array): Promise<void> {
    await this.run(`head -c ${content.length} > ${file}`, content);
  }

  async powerOff(): Promise<void> {
    if (!this.#isOn()) return;
    this.#qemu!.kill('SIGKILL');
    await once(this.#qemu!, 'exit');
  }

  #isOn(): boolean {
    return this.#qemu?.exitCode === null && this.#qemu.signalCode === null;
  }

  #request(script: string, input: Uint8Array | undefined, deadlineMs: number): Promise<string> {
    const socket = connect({ host: '127.0.0.1', port: this.ports.shell, signal: AbortSignal.timeout(deadlineMs) });
    socket.write(`${Buffer.from(script).toString('base64')}\n`);
    if (input) socket.write(input);
    return text(socket);
  }
}
