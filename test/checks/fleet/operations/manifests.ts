/** The manifests directory on installed machines: before `init`, on change, when broken, and on two nodes. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { shell } from '../../../harness/lab/machine-shell.js';
import { createThreeControlPlaneNodes, runClient, type Scenario } from '../../../harness/lab/scenario.js';

const DIRECTORY = 'var/lib/troupe-machine/manifests';

const configMaps = (...names: readonly string[]): string =>
  names.map((name) => `{apiVersion: v1, kind: ConfigMap, metadata: {name: ${name}}}\n`).join('---\n');

function save(machine: LabMachine, text: string): void {
  const file = machine.fileIn(`${DIRECTORY}/app.yaml`);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text);
}

export const manifests: Scenario = async (lab, progress) => {
  const [m1, m2] = lab.machines as [LabMachine, LabMachine];
  const prints = (pattern: RegExp, ...words: readonly string[]) =>
    eventually(async () => assert.match(await runClient(m1, 'get', ...words), pattern));
  const hasObjects = (...names: readonly string[]) =>
    prints(new RegExp(`ca\\.crt\n${names.map((name) => `configmap/${name}\n`).join('')}$`), 'configmaps', '-o', 'name');
  save(m1, configMaps('one', 'two'));
  await createThreeControlPlaneNodes(lab, progress);
  await progress.step('a file from before init is applied', () => hasObjects('one', 'two'));
  // Troupe's other processes run as a service user, who must not gain an administrator's permissions here.
  assert.equal(shell(m1, `find /${DIRECTORY}/.. -maxdepth 0 -user root ! -perm /022 | wc -l`).trim(), '1');
  await progress.step('a broken file and a differing copy are reported, and prune nothing', async () => {
    save(m1, `${configMaps('one')}---\nkind: "ConfigMap\n`);
    save(m2, configMaps('other'));
    await prints(/m1 +Invalid +app\.yaml:3: /, 'manifestfiles');
    await prints(/the copy on m2 differs/, 'manifestfiles', '-o', 'json');
    await hasObjects('one', 'two');
  });
  await progress.step('the fixed file is applied and prunes', async () => {
    for (const machine of [m1, m2]) save(machine, configMaps('one', 'three'));
    await hasObjects('one', 'three');
    await prints(/all copies have the same objects/, 'manifestfiles', '-o', 'json');
  });
};
