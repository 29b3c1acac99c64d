/** The pod fields that node agents for Kubernetes 1.36 ignore. Such an agent would run the pod without them. */
import type { Node, PodSpec } from '../../meta/object.js';

export const hasOlderAgent = (status: Node['status']): boolean =>
  /^v1\.36\.\d+\+troupe/.test(status?.nodeInfo?.kubeletVersion ?? '');

export const projectsCertificates = ({ volumes }: PodSpec): boolean =>
  volumes?.some(({ projected }) => projected?.sources?.some((one) => one.clusterTrustBundle ?? one.podCertificate)) ??
  false;
