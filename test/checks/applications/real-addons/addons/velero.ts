/** A deleted namespace is restored with its claim's files, and at the end also into a new cluster. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { routerAddress } from '../../../../../tools/lab/addresses.js';
import { S3Server } from '../../../../harness/programs/s3-server.js';
import { buildGoProgram } from '../../../../harness/programs/build-go-program.js';
import type { KubectlSession } from '../../../../harness/cluster/kubectl-session.js';
import { AddonLab, installManifests, patiently, waitFor } from '../../../../harness/addons/addon-lab.js';
import { anObject, aServer, parseManifests } from '../../../../harness/addons/manifests.js';
import type { AddonScenario } from '../scenario.js';

const module = 'github.com/vmware-tanzu/velero';
/** The shared version has another API. */
const edits = ['-replace=github.com/gobwas/glob=github.com/gobwas/glob@v0.2.3'];
const VELERO = { module, directory: 'cmd/velero', edits };
const [IMAGE, PLUGIN] = ['troupe.test/velero:1', 'troupe.test/velero-plugin-for-aws:1'];
const CHECKSUMS = [
  'exec',
  'deployment/store',
  '-c',
  'store',
  '--',
  'sh',
  '-c',
  'cd /data; sha256sum file; stat -c %u:%a file',
];

let s3: S3Server;
let latest: { readonly namespace: string; readonly checksums: string };

const enterRouter = ({ bare }: AddonLab): string[] => ['nsenter', `--net=/proc/${bare.network.pid}/ns/net`];
const velero = async (lab: AddonLab, line: string): Promise<string> =>
  lab.shell(`${await buildGoProgram(VELERO, lab.progress)} ${line}`);

async function installVelero(lab: AddonLab): Promise<void> {
  const credentials = path.join(lab.bare.directory, 's3-credentials');
  writeFileSync(credentials, `[default]\n${s3.envFile.toLowerCase()}`);
  const flags = [
    `--image=${IMAGE} --plugins=${PLUGIN} --provider=aws --bucket=backups --secret-file=${credentials}`,
    `--backup-location-config=region=lab,s3ForcePathStyle=true,s3Url=${s3.url}`,
    '--use-node-agent --default-volumes-to-fs-backup --use-volume-snapshots=false',
  ];
  const k = lab.k.in('velero');
  await installManifests(k, parseManifests(await velero(lab, `install --dry-run -o json ${flags.join(' ')}`)));
  await waitFor(k, 'wait --for=jsonpath={.status.phase}=Available backupstoragelocation/default');
}

async function restore(k: KubectlSession, lab: AddonLab): Promise<void> {
  assert.match(await velero(lab, `restore create --from-backup=${k.namespace} --wait`), /status: Completed/);
  await waitFor(k, 'rollout status deployment/store');
  assert.equal(await k.ok(CHECKSUMS), latest.checksums);
}

export const scenario: AddonScenario = {
  async obtain(progress) {
    const files = {
      '/velero': await buildGoProgram(VELERO, progress),
      '/velero-restore-helper': await buildGoProgram({ module, directory: 'cmd/velero-restore-helper' }, progress),
    };
    const plugin = await buildGoProgram(
      { module: `${module}-plugin-for-aws`, directory: 'velero-plugin-for-aws', edits },
      progress,
    );
    const Entrypoint = ['cp', '/plugin', '/target/velero-plugin-for-aws'];
    return [
      { names: [IMAGE], files, config: { User: '65534:65534' } },
      { names: [PLUGIN], files: { '/plugin': plugin }, config: { Entrypoint, User: '65534:65534' } },
    ];
  },
  async install(lab) {
    s3 = await S3Server.start({ address: routerAddress, entering: enterRouter(lab) });
    lab.cleanup.defer(() => s3.stop());
    const signed = `--aws-sigv4 aws:amz:lab:s3 --user ${Object.values(s3.credentials).join(':')}`;
    await patiently(() => lab.shell(`curl -fsS ${signed} -X PUT ${s3.url}/backups`));
    await installVelero(lab);
  },
  async use(k, lab) {
    const namespace = k.namespace!;
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '100Mi' } } };
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
    const store = aServer('store', { volumeMounts: [{ name: 'data', mountPath: '/data' }] }, 8080, { volumes });
    await installManifests(k, [anObject('v1', 'PersistentVolumeClaim', 'data', { spec }), ...store]);
    const write = 'cd /data; head -c 3000000 /dev/urandom > file; chown 1234 file; chmod 640 file';
    await k.ok(['exec', 'deployment/store', '--', 'sh', '-ec', write]);
    latest = { namespace, checksums: await k.ok(CHECKSUMS) };
    assert.match(
      await velero(lab, `backup create ${namespace} --include-namespaces=${namespace} --wait`),
      /status: Completed/,
    );
    await waitFor(k, `delete namespace ${namespace} --ignore-not-found`);
    await restore(k, lab);
  },
  async finish({ runtime, progress }) {
    const lab = await AddonLab.start(runtime, progress);
    try {
      await s3.restart(enterRouter(lab));
      await lab.load(await scenario.obtain(progress));
      await installVelero(lab);
      await patiently(() => lab.k.in('velero').ok(`get backups.velero.io ${latest.namespace}`));
      await restore(lab.k.in(latest.namespace), lab);
    } finally {
      await lab.stop();
    }
  },
};
