/** Delays a machine's shutdown with a systemd inhibitor lock. */
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { runProgram } from '../../runtime/programs/run-program.js';
import { startProgram } from '../../runtime/programs/start-program.js';

export interface ShutdownLock {
  /** Resolves when the shutdown begins. Rejects if the lock is lost or cannot be acquired. */
  readonly started: Promise<void>;
  /** Lets the shutdown proceed. Idempotent. */
  release(): void;
}

export interface ShutdownLocks {
  /** Configures logind to honor a lock for this long. Throws if systemd does not respond. */
  allow(seconds: number): Promise<void>;
  acquire(): ShutdownLock;
}

const MANAGER = ['org.freedesktop.login1', '/org/freedesktop/login1', 'org.freedesktop.login1.Manager'] as const;
const SIGNAL = `type='signal',interface='${MANAGER[2]}',member='PrepareForShutdown'`;

/**
 * The lock is held while the shell runs. The shell exits when its stdin closes, which happens at the latest when this
 * process dies.
 */
const HOLDING = 'busctl monitor --match "$0" & read -r _; kill $!';

export class Logind implements ShutdownLocks {
  constructor(private readonly settings = '/etc/systemd/logind.conf.d') {}

  async allow(seconds: number): Promise<void> {
    const stdout = await runProgram('busctl', ['get-property', ...MANAGER, 'InhibitDelayMaxUSec']); // `t 5000000`
    if (Number(stdout.trim().split(' ')[1]) >= seconds * 1_000_000) return;
    await mkdir(this.settings, { recursive: true });
    const text = `# For \`troupe --shutdown-grace-period\`.\n[Login]\nInhibitDelayMaxSec=${seconds}\n`;
    await writeFile(path.join(this.settings, '99-troupe.conf'), text);
    await runProgram('systemctl', ['kill', '--signal=HUP', 'systemd-logind.service']);
  }

  acquire(): ShutdownLock {
    const about = ['--what=shutdown', '--mode=delay', '--who=Troupe', '--why=Pods must be terminated first'];
    const shell = startProgram('systemd-inhibit', [...about, 'sh', '-c', HOLDING, SIGNAL]);
    const started = new Promise<void>((resolve, reject) => {
      let output = '';
      shell.stderr.on('data', (bytes: Buffer) => (output = (output + bytes.toString()).slice(-500)));
      createInterface({ input: shell.stdout }).on('line', (line) => {
        if (/\bBOOLEAN true\b/.test(line)) resolve();
      });
      shell.on('error', reject).on('close', () => reject(new Error(output.trim() || 'the inhibitor lock was lost')));
    });
    started.catch(() => {}); // Nothing waits for a released lock.
    shell.stdin.on('error', () => {});
    return { started, release: () => void shell.stdin.end() };
  }
}
