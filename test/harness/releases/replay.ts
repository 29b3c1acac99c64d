/** Puts a release's files on new machines, as after a reboot with a newer Troupe. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { BareLab } from '../../../tools/lab/bare-lab.js';
import { whyNoBackupCheck } from '../programs/backup-programs.js';
import { findDocker } from '../cluster/images.js';
import { dayAfterRecording, whyNoFixedTime } from './fixed-time.js';
import { directoryOf, objectsOf, type Recording, releases } from './release.js';
import { ReleaseMachine } from './release-machine.js';

const found = await findDocker();
const whyNoLab = process.getuid?.() === 0 ? (found.docker ? whyNoFixedTime : found.why) : 'needs root';

/** `others` are the further machines of a recording that has several. */
type Body = (t: ExecutionContext, machine: ReleaseMachine, release: string, others: ReleaseMachine[]) => Promise<void>;

/** One for each machine. */
function archivesOf(release: string, recording: Recording): string[] {
  const names = recording === 'spares' ? ['spares-m1', 'spares-m2', 'spares-m3'] : [recording];
  return names.map((name) => path.join(directoryOf(release), `${name}.tar.gz`));
}

/** Declares one test for each release that has the recording. */
export function replay(recording: Recording, title: string, body: Body): void {
  const why = recording === 'target' ? (whyNoBackupCheck ?? whyNoLab) : whyNoLab;
  for (const release of releases.filter((one) => archivesOf(one, recording).every(existsSync)))
    (why ? test.skip : test)(`${release}: ${title}${why ? ` (skipped: ${why})` : ''}`, async (t) => {
      const archives = archivesOf(release, recording);
      const hasEngine = recording !== 'federation' && recording !== 'settings';
      const lab = await BareLab.start({ machines: archives.length, hasEngine, onPowerChange: () => {} });
      t.teardown(() => lab.stop());
      await lab.ready();
      const { env } = dayAfterRecording(release, objectsOf(release, 'stack'));
      const machines = lab.machines.map((machine) => new ReleaseMachine(machine, env));
      for (const [index, machine] of machines.entries()) {
        execFileSync('tar', ['-xzf', archives[index]!, '-C', machine.lab.fileIn('')]);
        if (hasEngine) await machine.loadImages();
      }
      await body(t, machines[0]!, release, machines.slice(1));
    });
}
