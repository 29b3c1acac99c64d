/** Requests that kubectl never sends, but other clients and Kubernetes' own specs do. */
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';

const check = await onCluster();

check('a client that accepts only protobuf can write, list and watch', async (t, { troupe, namespace }) => {
  const [api, path] = [rawApi(troupe.kubeconfig), `/api/v1/namespaces/${namespace}/secrets`];
  const options = { headers: { accept: 'application/vnd.kubernetes.protobuf' } };
  const object = { metadata: { name: 'a' } };
  t.like(await api('POST', path, JSON.stringify(object), options), { status: 201, body: object });
  t.like(await api('GET', path, undefined, options), { status: 200, body: { items: [object] } });
  const watched = await api('GET', `${path}?watch=1&timeoutSeconds=1`, undefined, options);
  t.like(watched, { status: 200, body: { type: 'ADDED', object } });
});

check('an apply patch that begins like JSON may be any YAML', async (t, { troupe, namespace }) => {
  const path = `/api/v1/namespaces/${namespace}/configmaps/a?fieldManager=test`;
  const apply = (text: string) =>
    rawApi(troupe.kubeconfig)('PATCH', path, text, { type: 'application/apply-patch+yaml' });
  const commas =
    '{\n\t"apiVersion": "v1",\n\t"kind": "ConfigMap",\n\t"metadata": {"name": "a",},\n\t"data": {\n\t\t"x": "1",\n\t},\n}';
  t.like(await apply(commas), { status: 201, body: { data: { x: '1' } } });
  t.like(await apply('{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {x: two}}'), {
    body: { data: { x: 'two' } },
  });
  t.like(await apply('{"kind": '), { status: 400 });
});

check('an invalid timeout is a bad request, except for a long-running one', async (t, { troupe, namespace }) => {
  const [api, pods] = [rawApi(troupe.kubeconfig), `/api/v1/namespaces/${namespace}/pods`];
  const message = 'invalid timeout specified in the request URL - time: invalid duration "soon"';
  for (const path of ['/version', pods]) {
    t.like(await api('GET', `${path}?timeout=soon`), { status: 400, body: { message } });
    for (const valid of ['', '0', '3m']) t.like(await api('GET', `${path}?timeout=${valid}`), { status: 200 });
  }
  t.like(await api('GET', `${pods}?watch=1&timeoutSeconds=1&timeout=soon`), { status: 200 });
  t.like(await api('GET', `${pods}/a/proxy/?timeout=soon`), { status: 404 });
});

check("a binding that would publish the issuer's documents says that it has no effect", async (t, { k }) => {
  const { stderr } = await k.run(
    'create clusterrolebinding issuer --clusterrole system:service-account-issuer-discovery --group system:unauthenticated',
  );
  t.regex(stderr, /^Warning: this binding has no effect on anonymous clients: set anonymous\.enabled/);
});
