import test from 'ava';
import { checkHostVersion } from '../../../../node-agent/node/check-host-version.js';
import { BadRequestError, ServiceUnavailableError } from '../../../../schemas/errors.js';
import { release } from '../../../../schemas/release.js';

async function errorsLogged(version: string | undefined, reply: Error): Promise<readonly string[]> {
  const logged: string[] = [];
  const logger = { error: (_: object, message: string) => void logged.push(message) };
  await checkHostVersion(version, { ask: () => Promise.reject(reply) }, logger);
  return logged;
}

const unknownRequest = new BadRequestError('a node agent may not call canReplacePod');

test('an agent logs the upgrade step if its host is older than the previous release', async (t) => {
  for (const version of ['0.2.0', undefined])
    t.regex((await errorsLogged(version, unknownRequest)).join(), /pods keep running. Run `troupe upgrade` on the/);
});

test('an agent logs nothing for a supported host, with or without a version', async (t) => {
  t.deepEqual(await errorsLogged(release.version, unknownRequest), []);
  t.deepEqual(await errorsLogged(undefined, new ServiceUnavailableError('no such pod')), []);
});
