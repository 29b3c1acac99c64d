import type { ClusterCertificates } from '../../gateway/access/certificates.js';
import { trustedPem } from '../../gateway/access/stored-ca.js';
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import type { ControllerHost } from '../../runtime/host/controller-host.js';
import { controllerType } from '../../runtime/snapshots/slots.js';

/** The shards whose controllers receive the CA when they are created, and so must be restarted. */
const caPublishers = [
  'root-ca-cert-publisher',
  'tokens-controller',
  'certificate-controller',
  'kube-apiserver-serving-clustertrustbundle-publisher',
  'cluster-authentication-trust-controller',
];
const CLUSTER_INFO = 'kube-public/cluster-info';

/** Updates the objects that publish the CA to pods, aggregated API servers and joining kubelets. Idempotent. */
export async function publishCa(
  { ca }: ClusterCertificates,
  controllers: ControllerHost,
  client: ResourceClient,
): Promise<void> {
  for (const name of caPublishers) if (controllers.running.includes(name)) await controllers.open(controllerType(name));
  const info = await client.read('configmaps', CLUSTER_INFO);
  if (!info) return;
  const line = `certificate-authority-data: ${Buffer.from(trustedPem(ca)).toString('base64')}`;
  await client.update('configmaps', CLUSTER_INFO, info.object.metadata.uid, (object) => {
    const before: string | undefined = object['data']?.kubeconfig;
    const kubeconfig = before?.replace(/certificate-authority-data: \S+/, line);
    return kubeconfig === before ? undefined : { ...object, data: { ...object['data'], kubeconfig } };
  });
}
