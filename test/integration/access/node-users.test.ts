/**
 * A kubelet certificate, issued as for kubeadm, gives access to what the pods of its node need, and to nothing of other
 * nodes.
 */
import { generateKeyPairSync } from 'node:crypto';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { makeSigningRequest } from '../../../gateway/access/signing-request.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { until } from '../../harness/deadlines.js';

const check = await onCluster();

/**
 * Returns a function that sends requests as the node. It resolves with the status code and the object or error message.
 */
async function kubeletOf(k: KubectlSession, node: string) {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const subject = { commonName: `system:node:${node}`, organizations: ['system:nodes'] };
  const spec = {
    request: Buffer.from(makeSigningRequest(subject, privateKey)).toString('base64'),
    signerName: 'kubernetes.io/kube-apiserver-client-kubelet',
    usages: ['client auth', 'digital signature'],
  };
  const base = { apiVersion: 'certificates.k8s.io/v1', kind: 'CertificateSigningRequest' };
  await k.apply({ ...base, metadata: { name: node }, spec });
  await k.ok(`certificate approve ${node}`);
  const { status } = await until(
    () => k.get(`csr ${node}`),
    (object) => object.status.certificate,
  );
  const { server, 'certificate-authority-data': ca } = parse(readFileSync(k.kubeconfig, 'utf8')).clusters[0].cluster;
  const identity = { key: privateKey.export({ type: 'pkcs8', format: 'pem' }), ca: Buffer.from(ca, 'base64') };
  const cert = Buffer.from(status.certificate, 'base64');
  return (method: string, path: string, body?: object) =>
    new Promise<readonly [number, any]>((resolve, reject) => {
      const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
      const options = { method, ...identity, cert, agent: false as never, headers: { 'content-type': type } };
      const sent = request(`${server}${path}`, options, (answer) => {
        text(answer).then((said) => {
          const object = JSON.parse(said);
          resolve([answer.statusCode!, object.kind === 'Status' ? object.message : object]);
        }, reject);
      });
      sent.on('error', reject);
      sent.end(body && JSON.stringify(body));
    });
}

check(
  "a node's credentials cannot read the Secrets of another node's pods, or modify that node or its pods",
  async (t, place) => {
    const { k, namespace } = place;
    const [own, other] = [`${namespace}-own`, `${namespace}-other`];
    const as = await kubeletOf(k, own);
    const node = (name: string) => ({ apiVersion: 'v1', kind: 'Node', metadata: { name } });
    t.is((await as('POST', '/api/v1/nodes', node(own)))[0], 201);
    await k.apply(node(other));
    const pod = (name: string, nodeName: string) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name },
      spec: {
        nodeName,
        containers: [{ name: 'main', image: 'none' }],
        volumes: [{ name: 'login', secret: { secretName: name } }],
      },
    });
    for (const name of ['near', 'far']) await k.ok(`create secret generic ${name} --from-literal=word=${name}`);
    await k.apply(pod('near', own), pod('far', other));

    const base = `/api/v1/namespaces/${namespace}`;
    const [found, secret] = await as('GET', `${base}/secrets/near`);
    t.deepEqual([found, secret.data], [200, { word: Buffer.from('near').toString('base64') }]);
    const user = `User "system:node:${own}" cannot`;
    t.deepEqual(await as('GET', `${base}/secrets/far`), [
      403,
      `secrets "far" is forbidden: ${user} get resource "secrets" in API group "" in the namespace "${namespace}": no relationship found between node '${own}' and this object`,
    ]);
    const refused = async (method: string, path: string, why: RegExp, body?: object) => {
      const [code, message] = await as(method, path, body);
      t.is(code, 403, `${method} ${path}`);
      t.regex(message, why);
    };
    await refused('GET', `${base}/secrets`, /No Object name found/);
    await refused('GET', '/api/v1/pods', /can only list\/watch pods with spec.nodeName field selector/);
    const [, { items }] = await as('GET', `/api/v1/pods?fieldSelector=spec.nodeName%3D${own}`);
    t.deepEqual(
      items.map(({ metadata }: { metadata: { name: string } }) => metadata.name),
      ['near'],
    );
    await refused('PATCH', `/api/v1/nodes/${other}`, /is not allowed to modify node/, {
      metadata: { labels: { a: 'b' } },
    });
    const taints = [{ key: 'mine', effect: 'NoSchedule' }];
    await refused('PATCH', `/api/v1/nodes/${own}`, /is not allowed to modify taints/, { spec: { taints } });
    await refused('DELETE', `${base}/pods/far`, /can only delete pods with spec.nodeName set to itself/);
    await refused('POST', `${base}/pods`, /can only create mirror pods/, pod('own', own));
    const report = { status: { phase: 'Running' } };
    await refused('PATCH', `${base}/pods/far/status`, /can only update pod status for pods with spec.nodeName/, report);
    t.is((await as('PATCH', `${base}/pods/near/status`, report))[0], 200);
    const bound = (name: string, uid: string) => ({
      spec: { boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name, uid } },
    });
    const [near, far] = [await k.get('pod near'), await k.get('pod far')];
    const token = `${base}/serviceaccounts/default/token`;
    await refused('POST', token, /bound to a pod scheduled on a different node/, bound('far', far.metadata.uid));
    t.is((await as('POST', token, bound('near', near.metadata.uid)))[0], 201);
    const forBank = bound('near', near.metadata.uid);
    const asked = { spec: { ...forBank.spec, audiences: ['bank'] } };
    await refused('POST', token, /audience "bank" not found in pod spec volume/, asked);
    await k.ok(`delete node ${own} ${other}`);
  },
);
