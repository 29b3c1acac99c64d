import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { webhookConnection } from '../../../../cli/access/webhook-connection.js';
import { auditFilesOf } from '../../../../cli/fleet/fleet-audit.js';
import { auditFiles, FleetFolder } from '../../../../cli/fleet/fleet-folder.js';
import { root } from '../../../harness/source-rules.js';

const auditPolicy = path.join(root, 'deploy', 'examples', 'audit-policy.yaml');

test('what a control machine gets of the audit flags needs no file that was named with them', (t) => {
  const place = mkdtempSync(path.join(tmpdir(), 'troupe-audit-'));
  t.teardown(() => rmSync(place, { recursive: true }));
  const [hook, ca] = [path.join(place, 'hook'), path.join(place, 'ca.crt')];
  writeFileSync(ca, 'an authority');
  const cluster = { server: 'https://127.0.0.1:9/events', 'certificate-authority': 'ca.crt' };
  writeFileSync(hook, JSON.stringify({ clusters: [{ cluster }], users: [{ user: { token: 'secret' } }] }));
  const meant = webhookConnection(hook);
  const files = auditFilesOf({ auditPolicy, auditWebhookConfigFile: hook, auditLogMaxage: 0 });
  rmSync(ca);
  const folder = new FleetFolder(path.join(place, 'fleet.json'));
  folder.writeAudit({ ...files, 'fleet.json': 'no file of the audit log' });
  t.false(folder.exists);
  t.deepEqual(folder.readAudit(), files);
  t.deepEqual(webhookConnection(path.join(place, auditFiles.webhook)), meant);
  t.is(
    files[auditFiles.flags],
    '--audit-policy=audit-policy.yaml\n--audit-log-maxage=0\n--audit-webhook-config-file=audit-webhook.kubeconfig\n',
  );
});

test('init refuses the audit flags with which no gateway would start', (t) => {
  t.deepEqual(auditFilesOf({}), {});
  t.throws(() => auditFilesOf({ auditLogPath: 'audit.log' }), { message: /says where, but not what/ });
  t.throws(() => auditFilesOf({ auditPolicy: path.join(root, 'package.json') }), { message: /^--audit-policy / });
  t.throws(() => auditFilesOf({ auditPolicy, auditLogPath: '/var/log/audit.log' }), { message: /their own folders/ });
  t.throws(() => auditFilesOf({ auditPolicy, auditWebhookBatchMaxWait: 'soon' }), { message: /must be a duration/ });
});
