import { rmSync } from 'node:fs';
import type { ExecutionContext } from 'ava';
import type { ReleaseMachine } from '../harness/releases/release-machine.js';
import { replay } from '../harness/releases/replay.js';

replay('settings', 'a start keeps the settings, and a file of `backup save` restores them', async (t, machine) => {
  await machine.troupe('up --detach --data /var/lib/troupe');
  await assertSettingsApply(t, machine.clientOf('/var/lib/troupe'));
  await machine.troupe('down --purge --yes --data /var/lib/troupe');

  // The backup has the files that the flags name.
  rmSync(machine.lab.fileIn('var/lib/settings'), { recursive: true });
  await machine.troupe('restore /var/lib/single-node.backup --data /var/lib/restored --yes');
  await assertSettingsApply(t, machine.clientOf('/var/lib/restored'));
});

async function assertSettingsApply(t: ExecutionContext, cluster: ReleaseMachine): Promise<void> {
  const read = async (line: string) => JSON.parse(await cluster.troupe(`${line} -o json`));
  t.is(atob((await read('k get secret db')).data.password), 'sesame');
  t.is((await read('k get nodes')).items.length, 2);
  t.is(await cluster.troupe('settings get log-retention'), '2d\n');
  t.regex(await cluster.troupe('settings get audit-policy'), /audit-policy/);

  const pod = { metadata: { name: 'web' }, spec: { containers: [{ name: 'web', image: 'web:1' }] } };
  await cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', ...pod }));
  t.is((await read('k get pod web')).spec.containers[0].imagePullPolicy, 'Always');
}
