import { PassThrough } from 'node:stream';
import test from 'ava';
import type { AccessAttributes, Authorizer } from '../../../../gateway/access/authorizer.js';
import { authenticated } from '../../../../gateway/access/user.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const JANE = authenticated({ name: 'jane', groups: [] });

/** An authorizer that decides with `isAllowed` and records each request. */
function noting(isAllowed: (asked: AccessAttributes) => boolean = () => false) {
  const asked: string[] = [];
  const authorizer: Authorizer = {
    authorize(attributes) {
      const { verb, group, resource, subresource, namespace, name, path } = attributes;
      const what = path ?? [group, resource, subresource].filter(Boolean).join('/');
      asked.push(
        [verb || '-', what, namespace && `in ${namespace}`, name && `named ${name}`].filter(Boolean).join(' '),
      );
      return { allowed: isAllowed(attributes), reason: '' };
    },
    rulesFor: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false }),
  };
  return { asked, authorizer };
}

test('request attributes come from the path and method, before checking that the resource exists', async (t) => {
  const { asked, authorizer } = noting();
  const { core } = await ApiStage.start(t, { authorizer });
  const cases = {
    'GET /api/v1/namespaces/a': 'get namespaces in a named a',
    'PUT /api/v1/namespaces/a/finalize': 'update namespaces/finalize in a named a',
    'GET /api/v1/namespaces/a/pods?watch=true': 'watch pods in a',
    'GET /api/v1/namespaces/a/pods?fieldSelector=metadata.name%3Dx': 'list pods in a named x',
    'DELETE /api/v1/namespaces/a/pods?fieldSelector=metadata.name%3Dx': 'deletecollection pods in a',
    'HEAD /api/v1/pods': 'list pods',
    'OPTIONS /api/v1/namespaces/a/pods/x/proxy': '- pods/proxy in a named x',
    'POST /api/v1/namespaces/a/pods/x': 'create pods in a named x',
    'PATCH /apis/no.such/v1/things/x/status': 'patch no.such/things/status named x',
    'GET /metrics': 'get /metrics',
  };
  for (const request of Object.keys(cases)) {
    const [method = '', target = ''] = request.split(' ');
    const { status } = await core.server.handle({ method, target, headers: {}, body: undefined, identity: JANE });
    t.is(status, 403, request);
  }
  t.deepEqual(asked, Object.values(cases));
});

test('a denial names the subresource and escapes HTML', async (t) => {
  const { core } = await ApiStage.start(t, { authorizer: noting().authorizer });
  const target = '/api/v1/namespaces/default/pods/web/%3Cb%3E';
  const { body } = (await core.server.handle({
    method: 'GET',
    target,
    headers: {},
    body: undefined,
    identity: JANE,
  })) as { body: Uint8Array };
  t.is(
    JSON.parse(Buffer.from(body).toString()).message,
    'pods "web" is forbidden: User "jane" cannot get resource "pods/&lt;b&gt;" in API group "" in the namespace "default"',
  );
});

test('exec over a WebSocket requires the create verb, although the request is a GET', async (t) => {
  const { asked, authorizer } = noting(({ verb }) => verb === 'get');
  const unused = async (): Promise<never> => t.fail() as never;
  const { core } = await ApiStage.start(t, { authorizer, podStreams: { log: unused, upgrade: unused } });
  const target = '/api/v1/namespaces/default/pods/web/exec?command=sh';
  const request = { method: 'GET', target, headers: { upgrade: 'websocket' }, body: undefined, identity: JANE };
  await t.throwsAsync(core.server.upgrade(request, new PassThrough(), Buffer.alloc(0)), {
    message: /User "jane" cannot create resource "pods\/exec"/,
  });
  t.deepEqual(asked, ['get pods/exec in default named web', 'create pods/exec in default named web']);
});
