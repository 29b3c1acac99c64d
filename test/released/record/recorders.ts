/** How each file of a release is made. A recorder gets a new machine for each one among its parameters. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { until } from '../../harness/deadlines.js';
import { parseJoinToken } from '../../harness/lab/machine-commands.js';
import { root } from '../../harness/source-rules.js';
import { noUpstream } from '../../harness/cluster/troupe-process.js';
import { ClaimWithPod } from '../../harness/releases/claim-with-pod.js';
import type { ReleaseMachine } from '../../harness/releases/release-machine.js';
import type { ReleaseFiles } from './release-files.js';

type Recorder = (files: ReleaseFiles, ...machines: ReleaseMachine[]) => Promise<void>;

/** Time for controllers to finish, and for agents to write their files. */
const SETTLE_MS = 60_000;
const input = (name: string): string => readFileSync(path.join(root, 'test', 'released', 'record', name), 'utf8');

async function fill(cluster: ReleaseMachine, files: ReleaseFiles): Promise<void> {
  await cluster.apply(files.manifests);
  await cluster.objects(); // The first list of some kinds installs their definitions.
  await pause(SETTLE_MS);
}

async function fillStore(files: ReleaseFiles, name: string, machine: ReleaseMachine, flags = ''): Promise<void> {
  const cluster = await machine.up('data', `--runtime simulated --nodes 3 ${flags}`.trim());
  await fill(cluster, files);
  await files.writeObjects(name, cluster);
  await machine.troupe('down --keep-pods --data /var/lib/data');
}

const embedded: Recorder = async (files, machine) => {
  await fillStore(files, 'embedded', machine);
  files.writeArchive('embedded', machine.lab.fileIn('var/lib'), 'data');
};

const redis: Recorder = async (files, machine) => {
  const servers = 'nats-server -a 127.0.0.1 & redis-server --bind 127.0.0.1 --appendonly yes --appendfsync always &';
  await machine.run('sh', '-c', `cd /var/lib; exec > servers.log 2>&1; ${servers}`);
  await fillStore(files, 'redis', machine, '--bus nats://127.0.0.1:4222 --store redis://127.0.0.1:6379');
  await machine.run('redis-cli', 'shutdown');
  files.writeArchive('redis', machine.lab.fileIn('var/lib'), 'appendonlydir');
};

const sparse: Recorder = async (files, machine) => {
  const cluster = await machine.up('data', '--runtime simulated --nodes 3');
  await cluster.apply(input('sparse.yaml'));
  await pause(SETTLE_MS);
  await files.writeObjects('sparse', cluster);
  await machine.troupe('down --keep-pods --data /var/lib/data');
  files.writeArchive('sparse', machine.lab.fileIn('var/lib'), 'data');
};

const backup: Recorder = async (files, first, worker) => {
  await worker.troupe('join --runtime simulated', parseJoinToken(await first.troupe('init --runtime simulated')));
  const cluster = first.clientOf('/etc/troupe');
  await fill(cluster, files);
  await cluster.troupe('backup /var/lib/cluster.backup');
  await files.writeObjects('backup', cluster);
  files.write('cluster.backup', readFileSync(first.lab.fileIn('var/lib/cluster.backup')));
};

/** The DNS standby outlives Troupe, and has a lease on a file that tar could then not open. */
async function shutDown(machine: ReleaseMachine): Promise<void> {
  await machine.troupe('down --keep-pods --data /var/lib/troupe');
  await machine.cutPower();
}

async function deployRevisions(cluster: ReleaseMachine): Promise<void> {
  mkdirSync(cluster.lab.fileIn('var/lib/blog'));
  for (const edition of ['first', 'second', 'third']) {
    writeFileSync(cluster.lab.fileIn('var/lib/blog/compose.yaml'), input('blog.yaml').replace('first', edition));
    await cluster.troupe('stack deploy -c /var/lib/blog/compose.yaml');
  }
}

async function fillTrash(cluster: ReleaseMachine): Promise<void> {
  const claim = new ClaimWithPod(cluster, 'archive', 'invoices');
  await claim.apply();
  await claim.write('paid');
  await claim.delete();
  await until(
    () => cluster.troupe('volume list --deleted -n archive'),
    (table) => table.includes('invoices'),
  );
}

const stack: Recorder = async (files, machine) => {
  await machine.loadImages();
  const cluster = await machine.up('troupe', '--runtime docker');
  mkdirSync(machine.lab.fileIn('var/lib/shop'));
  writeFileSync(machine.lab.fileIn('var/lib/shop/compose.yaml'), input('compose.yaml'));
  await cluster.apply(input('report.yaml'));
  await cluster.troupe('stack deploy -c /var/lib/shop/compose.yaml');
  await cluster.troupe('stack exec shop db sh -c', 'echo named > /data/orders; echo image > /cache/orders');
  await until(
    () => cluster.troupe('logs report'),
    (lines) => lines.includes('closed'),
  );
  await cluster.troupe('k delete pod report');
  await deployRevisions(cluster);
  await fillTrash(cluster);
  await files.writeObjects('stack', cluster);
  await shutDown(machine);
  files.writeArchive('stack', machine.lab.fileIn(''), 'var/lib/troupe', 'var/lib/shop', 'var/lib/blog');
};

/** The control plane is the second machine, so that a lab of one machine can replay the node. */
const siteNode: Recorder = async (files, node, control) => {
  await Promise.all([node.loadImages(), control.troupe('init --runtime simulated', ...noUpstream)]);
  await node.troupe('join --runtime docker', parseJoinToken(await control.troupe('machines token --site shop')));
  await control.clientOf('/etc/troupe').apply(input('site.yaml'));
  await node.fetch('http://10.96.0.80/');
  await pause(SETTLE_MS);
  files.writeArchive('site-node', node.lab.fileIn(''), 'etc/troupe', 'var/lib/troupe-machine');
};

const spares: Recorder = async (files, control, first, second) => {
  await Promise.all([first.loadImages(), second.loadImages()]);
  await control.troupe('init --runtime simulated', ...noUpstream);
  const token = parseJoinToken(await control.troupe('machines token --site shop --uses 2'));
  for (const node of [first, second]) await node.troupe('join --runtime docker', token);
  const cluster = control.clientOf('/etc/troupe');
  await cluster.apply(input('spares.yaml'));
  await until(
    () => cluster.troupe('k get pods'),
    (table) => table.match(/Standby/g)?.length === 2,
    SETTLE_MS * 3,
  );
  await cluster.objects(); // The first list of some kinds installs their definitions.
  await pause(SETTLE_MS);
  await files.writeObjects('spares', cluster);
  const machines = [control, first, second];
  await Promise.all(machines.map((machine) => machine.cutPower()));
  for (const { lab } of machines)
    files.writeArchive(`spares-${lab.plan.name}`, lab.fileIn(''), 'etc/troupe', 'var/lib/troupe-machine');
};

/** Makes four backups. Each claim's file says before which of them it was written. */
const target: Recorder = async (files, machine) => {
  await machine.loadImages();
  const cluster = await machine.up('troupe', '--runtime docker');
  const db = new ClaimWithPod(cluster, 'shop', 'db');
  const deletedClaim = new ClaimWithPod(cluster, 'shop', 'uploads');
  const inDeletedNamespace = new ClaimWithPod(cluster, 'fair', 'db');
  const ofTeam = new ClaimWithPod(cluster, 'team', 'db');
  const claims = { db, uploads: deletedClaim, fair: inDeletedNamespace, team: ofTeam };
  for (const claim of Object.values(claims)) await claim.apply();
  await cluster.troupe('user add dev --out /var/lib/admin.kubeconfig');
  await cluster.apply(input('team.yaml'));

  for (const [name, claim] of Object.entries(claims)) await claim.write(`${name} 1`);
  await cluster.troupe('backup enable /var/lib/target --recovery-file /var/lib/shop.recovery --data /var/lib/troupe');
  await until(
    () => cluster.troupe('k get backupruns -A'),
    (table) => table.includes('Complete'),
    SETTLE_MS * 5,
  );
  for (const [name, claim] of Object.entries(claims)) await claim.write(`${name} 2`);
  await cluster.troupe('backup now');
  await deletedClaim.delete();
  await cluster.troupe('k delete namespace fair');
  await db.write('db 3');
  await cluster.troupe('backup now');
  await ofTeam.write('team 4');
  await machine.clientOf('/var/lib').troupe('backup now -n team');

  await shutDown(machine);
  files.writeArchive('target', machine.lab.fileIn(''), 'var/lib/troupe', 'var/lib/target', 'var/lib/shop.recovery');
};

const federation: Recorder = async (files, machine) => {
  const hub = await machine.up('hub', '--runtime simulated --api 127.0.0.1:6443');
  const member = await machine.up('member', '--runtime simulated --api 127.0.0.1:6444');
  const printed = await hub.troupe('federation token --name eu --label region=eu --address 127.0.0.1:6443');
  await member.troupe('federation join', /federation join (\S+)/.exec(printed)![1]!);
  await hub.apply(input('federation.yaml'));
  for (const name of ['deployment/web', 'statefulset/db']) await hub.troupe(`k -n shop rollout status ${name}`);
  await Promise.all([files.writeObjects('hub', hub), files.writeObjects('member', member)]);
  for (const name of ['hub', 'member']) await machine.troupe(`down --keep-pods --data /var/lib/${name}`);
  files.writeArchive('federation', machine.lab.fileIn(''), 'var/lib/hub', 'var/lib/member');
};

/** A single node whose kept flags name files, one of them the key of its Secrets, and a file of `backup save`. */
const settings: Recorder = async (files, machine) => {
  const example = (name: string): string => readFileSync(path.join(root, 'deploy', 'examples', name), 'utf8');
  const encryption = example('encryption.yaml').replaceAll('REPLACE-THIS', randomBytes(32).toString('base64'));
  mkdirSync(machine.lab.fileIn('var/lib/settings'));
  writeFileSync(machine.lab.fileIn('var/lib/settings/encryption.yaml'), encryption, { mode: 0o600 });
  writeFileSync(machine.lab.fileIn('var/lib/settings/audit-policy.yaml'), example('audit-policy.yaml'));
  const flags = [
    '--runtime simulated --nodes 2',
    '--enable-admission-plugins AlwaysPullImages',
    '--encryption-config /var/lib/settings/encryption.yaml',
    '--audit-policy /var/lib/settings/audit-policy.yaml',
  ];
  const cluster = await machine.up('troupe', flags.join(' '));
  await cluster.troupe('settings set --log-retention 2d');
  await cluster.apply(input('secret.yaml'));
  await cluster.troupe('backup save /var/lib/single-node.backup');
  await machine.troupe('down --keep-pods --data /var/lib/troupe');
  const recorded = ['var/lib/troupe', 'var/lib/settings', 'var/lib/single-node.backup'];
  files.writeArchive('settings', machine.lab.fileIn(''), ...recorded);
};

/** By the file that each writes last. */
export const recorders: Readonly<Record<string, Recorder>> = {
  'embedded.tar.gz': embedded,
  'redis.tar.gz': redis,
  'sparse.tar.gz': sparse,
  'cluster.backup.gz': backup,
  'stack.tar.gz': stack,
  'site-node.tar.gz': siteNode,
  'federation.tar.gz': federation,
  'spares-m3.tar.gz': spares,
  'target.tar.gz': target,
  'settings.tar.gz': settings,
};
