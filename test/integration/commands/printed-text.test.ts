import test from 'ava';
import { parseYamlText } from '../../../schemas/encoding/yaml/parse-yaml.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

const TEXT = 'a\x1b[2J\x9b2J\u202e\r\nforged';

test("an object's text cannot drive the terminal or forge a line, and JSON and YAML keep it", async (t) => {
  const { kubeconfig } = await startTroupe(t);
  const metadata = { name: TEXT, annotations: { note: TEXT } };
  const roles = '/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles';
  t.is((await rawApi(kubeconfig)('POST', roles, JSON.stringify({ metadata }))).status, 201);
  const event = { metadata: { name: 'a' }, involvedObject: { kind: 'Node', name: 'node-1' }, message: TEXT };
  await rawApi(kubeconfig)('POST', '/api/v1/namespaces/default/events', JSON.stringify(event));
  const k = async (...args: string[]): Promise<string> => {
    const { stdout, stderr } = await runTroupe(['k', ...args, '--kubeconfig', kubeconfig]).catch(
      (failure: { stdout: string; stderr: string }) => failure,
    );
    t.regex(stdout + stderr, /2J\\u009b2J\\u202e/, args.join(' '));
    t.notRegex(stdout + stderr, /[^\n -~…]|^forged/m, args.join(' '));
    return stdout;
  };
  await k('get', 'roles');
  await k('get', 'roles', '-o', 'name');
  await k('describe', 'roles');
  t.regex(await k('describe', 'node/node-1'), /^ +forged$/m);
  await k('get', TEXT);
  t.like(JSON.parse(await k('get', 'roles', '-o', 'json')), { items: [{ metadata }] });
  t.like(parseYamlText(await k('get', 'roles', '-o', 'yaml')).value, { items: [{ metadata }] });
});
