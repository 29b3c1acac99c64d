import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import type { AccessFlags } from '../../../../server/auth/access-options.js';
import { loadTrustedProxies } from '../../../../server/auth/header-proxies.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { tlsFiles } from '../../../harness/fixtures/tls-files.js';

test('the requestheader flags set the CA and headers, and an unusable CA file is rejected by name', async (t) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-proxies-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const [file, empty] = [path.join(folder, 'ca.crt'), path.join(folder, 'empty.crt')];
  writeFileSync(file, `# ours\n${(await tlsFiles()).caPem}`);
  writeFileSync(empty, 'nothing');
  const life = { clock: new ManualClock(), logger: silentLogger, cleanups: [] };
  const open = (name: string, flags: AccessFlags = {}) => loadTrustedProxies(name, flags, life);

  const proxies = await open(file, { requestheaderAllowedNames: 'login, sso', requestheaderUsernameHeaders: 'X-User' });
  t.deepEqual(
    ['login', 'sso', 'other'].map((name) => proxies.isAllowed(name)),
    [true, true, false],
  );
  const untilMs = Date.now();
  t.like(proxies.userIn(['X-User', 'jane', 'X-Remote-Group', 'dev'], untilMs), { name: 'jane', groups: ['dev'] });
  t.is(proxies.userIn(['X-Remote-User', 'jane'], untilMs).name, '');
  t.true((await open(file)).isAllowed('anybody'));

  const flag = '--requestheader-client-ca-file';
  await t.throwsAsync(open(empty), { message: `${flag} ${empty}: no certificate found` });
  await t.throwsAsync(open(path.join(folder, 'none')), { message: /^--requestheader-client-ca-file \S+none: ENOENT/ });
  await t.throwsAsync(open(file, { requestheaderGroupHeaders: 'X-Team,' }), {
    message: '--requestheader-group-headers: empty value in "X-Team,"',
  });
});
