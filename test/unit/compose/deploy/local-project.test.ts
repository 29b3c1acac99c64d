/** From the deployment to the node: a bind mount is not created again, empty, after its project has moved. */
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { localProjectRecordOf } from '../../../../compose/deploy/local-project.js';
import { prepareHostPath } from '../../../../node-agent/volumes/host-path.js';
import { localProjectOf, POD_SETTINGS } from '../../../../schemas/stacks/pod-settings.js';

function aWorkload(hostPath: string, node: string) {
  const terms = [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] }];
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: terms } } };
  return {
    spec: { template: { spec: { affinity, volumes: [{ name: 'state', hostPath: { path: hostPath } }] } } },
  } as never;
}

test('a missing bind mount is created in its project, but not once the project is gone', async (t) => {
  const root = mkdtempSync(path.join(tmpdir(), 'troupe-test-'));
  t.teardown(() => rmSync(root, { recursive: true }));
  const project = path.join(root, 'blog');
  const source = path.join(project, 'data', 'db');
  const annotations = localProjectRecordOf(aWorkload(source, 'here'), project, 'here');
  t.true(Object.keys(annotations).every((key) => POD_SETTINGS.includes(key)));
  const mount = () => prepareHostPath({ path: source }, localProjectOf({ metadata: { annotations } }, source));
  mkdirSync(project);
  await mount();
  t.true(existsSync(source));
  renameSync(project, path.join(root, 'moved'));
  await t.throwsAsync(mount(), { message: /the project .*blog, which has the bind mount .*, is gone/ });
  t.false(existsSync(project));
});

test('a service on another node, or without a bind mount in the project, does not depend on the project', (t) => {
  t.deepEqual(localProjectRecordOf(aWorkload('/srv/blog/data', 'there'), '/srv/blog', 'here'), {});
  t.deepEqual(localProjectRecordOf(aWorkload('/srv/blog-data', 'here'), '/srv/blog', 'here'), {});
});
