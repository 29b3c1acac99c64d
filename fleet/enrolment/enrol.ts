/** `troupe enrolment run`: joins with the token of the disk image, and retries until the machine is in the cluster. */
import { randomUUID } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { Pending, waitFor } from '../../client/wait-for.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { BackOff, withJitter } from '../../schemas/back-off.js';
import { FLEET_FILE } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import { Progress } from '../../server/process/progress.js';
import { attemptJoin } from '../install/join.js';
import { startMachine } from '../install/machine-lifecycle.js';
import { ENROLMENT_FILE, readEnrolment, writeEnrolment } from './enrolment-file.js';
import { removeEnrolmentUnit } from './enrolment-unit.js';
import { describeHardware, nameOfHardware } from './hardware-identity.js';

const RETRY_FIRST_MS = 2_000;
/** The longest that an approved machine waits. An attempt that reaches the cluster costs three TLS handshakes. */
const RETRY_MAX_MS = 5 * 60_000;

/** Can be interrupted at any point. Deletes the token from this machine once it has joined. */
export async function enrol(): Promise<void> {
  if (!existsSync(ENROLMENT_FILE))
    throw new Error(
      `${ENROLMENT_FILE} does not exist: run \`${commandLine('enrolment', ['prepare', 'TOKEN'])}\` first`,
    );
  const progress = new Progress();
  const enrolment = readEnrolment();
  const hardware = describeHardware();
  const { token, runtime, data, proxy, name = nameOfHardware(hardware || randomUUID()) } = enrolment;
  if (enrolment.name === undefined) writeEnrolment({ ...enrolment, name });
  const [backOff, random] = [new BackOff(RETRY_FIRST_MS, RETRY_MAX_MS), new SystemRandom()];
  let delayMs = 0;
  await waitFor({ deadlineMs: Infinity, intervalMs: () => delayMs }, async () => {
    try {
      // The power may have failed after the machine was admitted, but before its unit was installed.
      if (existsSync(FLEET_FILE)) await startMachine({ fleet: FLEET_FILE, data, runtime, progress }, false);
      else await attemptJoin(token, { fleet: FLEET_FILE, name, runtime, data, proxy, hardware });
      return undefined;
    } catch (error) {
      delayMs = withJitter(backOff.next(), random);
      progress.print(
        `Failed to enrol ${name}, retrying in ${Math.ceil(delayMs / 1000)} s: ${(error as Error).message}`,
      );
      return new Pending();
    }
  });
  rmSync(ENROLMENT_FILE);
  removeEnrolmentUnit();
}
