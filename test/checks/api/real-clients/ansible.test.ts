import { hash, randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { withClients } from './with-clients.js';

withClients("Ansible's k8s_cp copies 100 MB to a pod and back", {}, async (t, { troupe, prefix, directory, run }) => {
  const k = troupe.kubectl;
  const [sent, received] = [path.join(directory, 'sent'), path.join(directory, 'received')];
  const content = randomBytes(100_000_000);
  writeFileSync(sent, content);
  await k.ok(`run files --image ${TEST_IMAGE} --command -- sleep 3600`);
  await k.ok('wait pod/files --for condition=Ready --timeout 120s');
  const copy = (state: string, local: string): Promise<string> => {
    const args = `namespace=default pod=files remote_path=/tmp/copy local_path=${local} state=${state}`;
    return run(
      'ansible',
      'localhost',
      '-e',
      `ansible_python_interpreter=${prefix}/bin/python`,
      '-m',
      'kubernetes.core.k8s_cp',
      '-a',
      args,
    );
  };
  await copy('to_pod', sent);
  await copy('from_pod', received);
  t.is((await k.ok('exec files -- sha256sum /tmp/copy')).split(' ')[0], hash('sha256', content));
  t.is(hash('sha256', readFileSync(received)), hash('sha256', content));
});
