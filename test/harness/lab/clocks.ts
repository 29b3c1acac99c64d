/**
 * A cluster that was off for months or years starts, existing clients and nodes can connect, and `troupe certs` reports
 * valid certificates. Debian's libfaketime advances the clocks of its processes.
 */
import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { machineSuite, unpackPackage } from '../../../tools/debian-package.js';
import type { LabMachine } from '../../../tools/lab/lab-machine.js';
import { mustRunOn, parseJoinToken } from './machine-commands.js';
import { runClient, create, cutPower, sees, simulated, type Scenario } from './scenario.js';

interface Line {
  readonly what: string;
  readonly ends?: string;
  readonly daysLeft?: number;
  readonly problem?: string;
}

const dayMs = 86_400_000;
const folder = path.join(tmpdir(), `troupe-clock-${process.pid}`);
const clockFile = path.join(folder, 'clock');

/** Running processes see the change within ten seconds. */
export const setAhead = (days: number): void => writeFileSync(clockFile, `${days < 0 ? '' : '+'}${days * 86_400}\n`);

/**
 * Returns the environment for every process on the machines. NATS is written in Go and bypasses libfaketime, but it
 * only presents its certificate and verifies none.
 */
export async function clocksSetAhead(): Promise<Readonly<Record<string, string>>> {
  const suite = machineSuite();
  if (suite === undefined) throw new Error("this takes Debian's libfaketime");
  mkdirSync(folder, { recursive: true });
  process.once('exit', () => rmSync(folder, { recursive: true }));
  await unpackPackage(folder, { name: 'libfaketime', suite, withDependencies: false });
  setAhead(0);
  const library = `usr/lib/${process.arch === 'x64' ? 'x86_64' : 'aarch64'}-linux-gnu/faketime/libfaketime.so.1`;
  return {
    // Preload libc's malloc too: the Redis allocator reads the clock, which recurses when libfaketime allocates memory.
    LD_PRELOAD: `${path.join(folder, library)}:libc.so.6`,
    FAKETIME_TIMESTAMP_FILE: clockFile,
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
  };
}

export const clocks: Scenario = async (lab, progress) => {
  const [m1, m2] = lab.machines as [LabMachine, LabMachine];
  const token = parseJoinToken(await mustRunOn(m1, 'init', ...simulated));
  await mustRunOn(m2, 'join', token, ...simulated);
  await sees(m1, ['m1 control', 'm2 pods']);
  for (const days of [335, 395, 4_015]) {
    for (const machine of [m1, m2]) cutPower(machine);
    setAhead(days);
    lab.powerOn();
    await progress.step(`${days} days later`, () => sees(m1, ['m1 control', 'm2 pods']));
    await runsPod(m1, 'm2-1', `after-${days}`);
    const lines: readonly Line[] = JSON.parse(await mustRunOn(m1, 'certs', '-o', 'json'));
    for (const { what, ends = '', daysLeft = 0, problem } of lines) {
      progress.print(`  ${what}: ${ends.slice(0, 10)}, ${daysLeft} days`);
      assert.equal(problem, undefined);
      assert.ok(daysLeft >= 120, `${what} ends soon`);
      assert.ok(
        Math.abs(Date.parse(ends) - Date.now() - (days + daysLeft) * dayMs) < 2 * dayMs,
        `${what} has other dates`,
      );
    }
  }
};

/**
 * Proves that the agent is connected. A node stays Ready for a while after a restart even if its agent cannot connect.
 */
export async function runsPod(control: LabMachine, nodeName: string, name: string): Promise<void> {
  const spec = { nodeName, containers: [{ name: 'pause', image: 'troupe/pause:1' }] };
  await create(control, { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
  await runClient(control, 'wait', '--for=condition=Ready', `pod/${name}`, '--timeout=90s');
}
