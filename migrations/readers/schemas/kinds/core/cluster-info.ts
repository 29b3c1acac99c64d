import { isWildcardHost, parseHost } from '../../../../../schemas/addresses/listen-address.js';
import type { NewObject } from '../../../../../schemas/kinds/core/bootstrap-objects.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';

const SERVER_LINE = /server: https:\/\/(\S+)/;

/** Replaces the wildcard address that earlier versions wrote into cluster-info. Returns any other object unchanged. */
export function withDialableServer(existing: KubeObject, expected: NewObject): KubeObject {
  const { name, namespace } = existing.metadata;
  if (expected.kind !== 'ConfigMap' || name !== 'cluster-info' || namespace !== 'kube-public') return existing;
  const kubeconfig: string = existing['data']?.kubeconfig ?? '';
  const host = parseHost(SERVER_LINE.exec(kubeconfig)?.[1] ?? '/');
  if (host === undefined || !isWildcardHost(host)) return existing;
  const [line] = SERVER_LINE.exec((expected['data'] as { kubeconfig: string }).kubeconfig)!;
  return { ...existing, data: { ...existing['data'], kubeconfig: kubeconfig.replace(SERVER_LINE, line) } };
}
