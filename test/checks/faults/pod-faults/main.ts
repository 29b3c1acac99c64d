/** `npm run check -- pod-faults`: faults in real containers, on a Docker and a containerd machine. */
import Docker from 'dockerode';
import { buildBusyboxImage } from '../../../../node-agent/containers/docker/local-image.js';
import { copyImages } from '../../../../tools/lab/images.js';
import { selectParts } from '../../runner/parts.js';
import { checkInLab } from '../../../harness/lab/check-in-lab.js';
import { FaultLab, IMAGE } from './fault-lab.js';
import { commands, debugging, effects, expiry, lifecycle } from './scenarios.js';
import { tutorial } from './tutorial.js';

const parts: Record<string, (lab: FaultLab) => Promise<void>> = {
  tutorial,
  effects,
  commands,
  lifecycle,
  debugging,
  expiry,
};
const names = selectParts(Object.keys(parts), process.argv.slice(2));

await checkInLab(
  2,
  async (lab, progress) => {
    const [first, second] = lab.machines;
    await buildBusyboxImage(new Docker(first!.docker), IMAGE);
    await copyImages([IMAGE], first!.docker, [(archive) => second!.importImages(archive)]);
    const faultLab = new FaultLab(lab);
    for (const name of names) await progress.step(`Testing ${name}`, () => parts[name]!(faultLab));
    return true;
  },
  { runtimes: ['docker', 'containerd'] },
);
