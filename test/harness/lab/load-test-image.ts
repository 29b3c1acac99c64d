import Docker from 'dockerode';
import type { LabMachine } from '../../../tools/lab/lab-machine.js';
import { ensureTestImage } from '../cluster/images.js';
import { eventually } from '../deadlines.js';

/** Builds the BusyBox test image in each machine's engine, and returns its name. */
export async function loadTestImage(machines: readonly LabMachine[]): Promise<string> {
  const load = async (docker: Docker) => {
    await eventually(() => docker.ping());
    return ensureTestImage(docker);
  };
  return (await Promise.all(machines.map((machine) => load(new Docker(machine.docker)))))[0]!;
}
