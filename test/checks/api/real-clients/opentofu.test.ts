import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { tofuResources } from './tofu-resources.js';
import { withClients } from './with-clients.js';

const SOURCE = 'registry.terraform.io/hashicorp/kubernetes';
const terraform = { required_providers: { kubernetes: { source: SOURCE } } };
const NEW_REQUEST = 'openssl req -new -newkey rsa:2048 -nodes -keyout key.pem -subj /CN=one';

withClients(
  "OpenTofu's plan is empty after it creates, and after it updates, an object of each kind",
  { runtime: 'simulated' },
  async (t, { troupe, prefix, directory, run }) => {
    const request = await run(...NEW_REQUEST.split(' '));
    const configure = (resource?: object): void =>
      writeFileSync(path.join(directory, 'main.tf.json'), JSON.stringify({ terraform, resource }));
    configure();
    await run('tofu', 'init', `-plugin-dir=${prefix}/plugins`);
    const schemas = JSON.parse(await run('tofu', 'providers', 'schema', '-json')).provider_schemas[SOURCE]
      .resource_schemas;
    // The others are older names, or edit a part of an object.
    const kinds = Object.keys(schemas).filter((name) => /_(v\d|manifest)$/.test(name));
    t.deepEqual(Object.keys(tofuResources(1, request)).sort(), kinds.sort());
    for (const round of [1, 2]) {
      configure(tofuResources(round, request));
      await run('tofu', 'apply', '-auto-approve');
      for (const workload of ['deployment/web', 'statefulset/db', 'daemonset/daemon'])
        await troupe.kubectl.ok(`rollout status -n one ${workload}`);
      await t.notThrowsAsync(run('tofu', 'plan', '-concise', '-detailed-exitcode'), `round ${round}`);
    }
  },
);
