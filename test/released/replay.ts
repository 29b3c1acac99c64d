/** Puts a release's files on a new machine, as after a reboot with a newer Troupe. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { BareLab } from '../../tools/lab/bare-lab.js';
import { findDocker } from '../harness/images.js';
import { dayAfterRecording, whyNoFixedTime } from './fixed-time.js';
import { directoryOf, objectsOf, type Recording, releases } from './release.js';
import { ReleaseMachine } from './release-machine.js';

const found = await findDocker();
const why = process.getuid?.() === 0 ? (found.docker ? whyNoFixedTime : found.why) : 'needs root';

/** Declares one test for each release that has the recording. */
export function replay(
  recording: Recording,
  title: string,
  body: (t: ExecutionContext, machine: ReleaseMachine, release: string) => Promise<void>,
): void {
  const archiveOf = (release: string) => path.join(directoryOf(release), `${recording}.tar.gz`);
  for (const release of releases.filter((one) => existsSync(archiveOf(one))))
    (why ? test.skip : test)(`${release}: ${title}${why ? ` (skipped: ${why})` : ''}`, async (t) => {
      const hasEngine = recording !== 'federation';
      const lab = await BareLab.start({ machines: 1, hasEngine, onPowerChange: () => {} });
      t.teardown(() => lab.stop());
      await lab.ready();
      const machine = new ReleaseMachine(lab.machines[0]!, dayAfterRecording(release, objectsOf(release, 'stack')).env);
      execFileSync('tar', ['-xzf', archiveOf(release), '-C', machine.lab.fileIn('')]);
      if (hasEngine) await machine.loadImages();
      await body(t, machine, release);
    });
}
