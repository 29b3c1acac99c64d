/** With real connections on the loopback address, because their owner is the subject. */
import test from 'ava';
import { serveLinkRedirect } from '../../../../../cli/commands/dashboard/link-redirect.js';

const LINK = 'http://127.0.0.1:6480/#code=secret';
const UID = process.geteuid!();
/** Other systems have no /proc, and do not use the redirect. */
const onLinux = process.platform === 'linux' ? test : test.skip;

async function answerTo(url: string): Promise<[number, string | null]> {
  const { status, headers } = await fetch(url, { redirect: 'manual' });
  return [status, headers.get('location')];
}

onLinux('the user gets the link once, and only with the whole URL', async (t) => {
  const { url } = await serveLinkRedirect(LINK, [UID]);
  t.deepEqual(await answerTo(new URL(url).origin), [403, null]);
  t.deepEqual(await answerTo(url), [303, LINK]);
  await t.throwsAsync(answerTo(url));
});

onLinux('another user does not get the link', async (t) => {
  const redirect = await serveLinkRedirect(LINK, [UID + 1]);
  t.teardown(() => redirect.close());
  t.deepEqual(await answerTo(redirect.url), [403, null]);
});
