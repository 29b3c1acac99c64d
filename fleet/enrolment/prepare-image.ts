/** `troupe enrolment prepare`: makes this system, and every copy of its disk, join at the next boot. */
import path from 'node:path';
import { parseProxy, proxyVariablesOf } from '../../bus/dial/proxy.js';
import { parseJoinToken } from '../../schemas/fleet/join-token.js';
import { FLEET_FILE } from '../../schemas/fleet/machines.js';
import { DEPENDENCIES } from '../../server/dependencies/dependency-table.js';
import { localSoftware } from '../../server/dependencies/plan-dependencies.js';
import { commandLine } from '../../server/process/command-line.js';
import { entriesIn } from '../../server/process/machine-directories.js';
import { dependenciesOf } from '../install/machine-plan.js';
import { ENROLMENT_FILE, writeEnrolment } from './enrolment-file.js';
import { ENROLMENT_UNIT, installEnrolmentUnit } from './enrolment-unit.js';

/** Needs no network. Idempotent. Returns the text for the user, and throws one line. */
export function prepareImage(
  token: string,
  { runtime, data }: { readonly runtime: string; readonly data: string },
): string {
  if (!parseJoinToken(token).isEnrolment)
    throw new Error(
      `the token is not an enrolment token: create one with \`${commandLine('enrolment', ['create', '--site', 'NAME'])}\``,
    );
  if (process.getuid?.() !== 0) throw new Error('preparing an image requires root: run the command with sudo');
  if (entriesIn(path.dirname(FLEET_FILE)).length > 0)
    throw new Error(
      `${path.dirname(FLEET_FILE)} is not empty, and all copies of this disk would share its keys: run \`${commandLine('reset')}\` first`,
    );
  const proxy = proxyVariablesOf(process.env);
  const proxyHost = proxy && parseProxy(proxy.httpsProxy).hostname;
  writeEnrolment({ token, runtime, data, proxy });
  installEnrolmentUnit();
  const { manager, inspect } = localSoftware();
  const packages = dependenciesOf({ isControl: false, hasVoter: false, runtime })
    .filter((name) => inspect(name).kind === 'missing')
    .map((name) => DEPENDENCIES[name].packages[manager?.tool ?? 'apt-get'][0]);
  return [
    `Wrote ${ENROLMENT_FILE} and ${ENROLMENT_UNIT}.`,
    proxyHost && `Machines will use the proxy at ${proxyHost}, from HTTPS_PROXY.`,
    packages.length > 0 && `Install ${packages.join(', ')} now, or each machine will download them at its first boot.`,
    'This system joins at its next boot: shut it down, and copy its disk.\n',
  ]
    .filter(Boolean)
    .join('\n');
}
