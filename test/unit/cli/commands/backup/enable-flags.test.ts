import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { type PolicyFlags, policyChanges } from '../../../../../cli/commands/backup/policy-flags.js';
import {
  applyTargetFlags,
  readRecoveryFile,
  writeRecoveryFile,
} from '../../../../../features/backups/client/target/recovery-file.js';
import { planCredentials } from '../../../../../features/backups/client/cluster/policy-plan.js';
import { nodesAtOnceOf } from '../../../../../schemas/backups/backup-policy.js';

const credentials = {
  AWS_ACCESS_KEY_ID: 'a',
  AWS_SECRET_ACCESS_KEY: 'b',
  AWS_SESSION_TOKEN: 'c',
  CA_CERTIFICATE: 'x\ny',
};
const saved = { cluster: 'uid', target: 's3:https://s3.test/shop', recoveryKey: 'the-key', credentials };
const changes = (flags: PolicyFlags): unknown =>
  JSON.parse(JSON.stringify(policyChanges(flags, [{ name: 'old', exclude: true }], ['a'])));

function aFile(t: ExecutionContext): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-test-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  return path.join(directory, 'file');
}

test('only the given flags change the policy', (t) => {
  t.deepEqual(changes({}), {});
  t.deepEqual(changes({ keep: '3,24h,2y', pauseLimit: '1m' }), {
    pauseLimitSeconds: 60,
    keep: { last: 3, hourly: 24, daily: null, weekly: null, monthly: null, yearly: 2 },
  });
  t.deepEqual(changes({ limitSite: ['a=2Mi'] }), {
    sites: [
      { name: 'old', exclude: true },
      { name: 'a', kibPerSecond: 2048 },
    ],
  });
  t.deepEqual(changes({ limitSite: ['old=none'] }), { sites: [] });
});

test('invalid retention, rates and sites are refused', (t) => {
  for (const keep of ['', '7x', '1d,2d', '-1']) t.throws(() => changes({ keep }), { message: /invalid --keep/ });
  for (const limit of ['a', 'a=500', 'a=fast'])
    t.throws(() => changes({ limitSite: [limit] }), { message: /invalid --limit-site/ });
  t.throws(() => changes({ excludeSite: ['b'] }), { message: /site b not found/ });
  t.throws(() => changes({ excludeSite: ['a'], limitSite: ['a=1Mi'] }), { message: /twice/ });
});

test('a recovery file is private, survives Windows editors, and is never quoted in an error', (t) => {
  const file = aFile(t);
  writeRecoveryFile(file, saved);
  t.is(statSync(file).mode & 0o777, 0o600);
  const text = readFileSync(file, 'utf8');
  for (const encoding of ['utf8', 'utf16le'] as const) {
    writeFileSync(file, `\ufeff${text.replaceAll('\n', '\r\n')}`, encoding);
    t.deepEqual(readRecoveryFile(file), saved);
  }
  writeFileSync(file, text.replace('"the-key', 'the-key'));
  t.notRegex(t.throws(() => readRecoveryFile(file), { message: /is damaged.*not a JSON object/ }).message, /the-key/);
  writeFileSync(file, text.replace('the-key', ''));
  t.throws(() => readRecoveryFile(file), { message: /field "recoveryKey" is missing or invalid/ });
});

test('new variables replace the old ones, and another kind of target gets no old credentials', (t) => {
  const envFile = aFile(t);
  writeFileSync(envFile, '\ufeffexport AWS_ACCESS_KEY_ID=d\r\n# comment\r\nAWS_SECRET_ACCESS_KEY="e=/"\r\n');
  t.deepEqual(applyTargetFlags(saved, { envFile }).credentials, {
    AWS_ACCESS_KEY_ID: 'd',
    AWS_SECRET_ACCESS_KEY: 'e=/',
    CA_CERTIFICATE: 'x\ny',
  });
  t.deepEqual(applyTargetFlags(saved, { target: '/mnt/b' }).credentials, {});
  t.throws(() => applyTargetFlags(saved, { target: 'sftp:u@h:/b' }), { message: /use --ssh-key/ });
});

test('the number of nodes that back up at once is a setting, and fits ten SFTP connections by default', (t) => {
  t.deepEqual(changes({ nodesAtOnce: '2' }), { nodesAtOnce: 2 });
  t.throws(() => changes({ nodesAtOnce: 'all' }), { message: /invalid --nodes-at-once all/ });
  const specs = [{ target: 'sftp:me@nas:/a' }, { target: '/mnt' }, { target: '/mnt', nodesAtOnce: 2 }];
  t.deepEqual(specs.map(nodesAtOnceOf), [4, 8, 2]);
});

test('a session token gets a warning that it expires', (t) => {
  t.regex(planCredentials({ AWS_ACCESS_KEY_ID: 'a', AWS_SESSION_TOKEN: 'c' }).join(), /AWS_SESSION_TOKEN expires/);
  t.deepEqual(planCredentials({ AWS_ACCESS_KEY_ID: 'a' }), []);
});
