/**
 * The ConfigMap from which extension API servers learn which CAs and headers to trust. See
 * https://kubernetes.io/docs/tasks/extend-kubernetes/configure-aggregation-layer/.
 */
import type { NewObject } from './bootstrap-objects.js';

/** The user name in the client certificate of the proxy that forwards requests to extension API servers. */
export const FRONT_PROXY_USER = 'front-proxy-client';

export interface TrustedCas {
  /** The CA of users' client certificates, in PEM. */
  readonly clientCaPem: string;
  /** The CA used only for front proxy certificates, in PEM. */
  readonly frontProxyCaPem: string;
}

export function extensionAuthentication({ clientCaPem, frontProxyCaPem }: TrustedCas): NewObject {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'extension-apiserver-authentication', namespace: 'kube-system' },
    data: {
      'client-ca-file': clientCaPem,
      'requestheader-allowed-names': JSON.stringify([FRONT_PROXY_USER]),
      'requestheader-client-ca-file': frontProxyCaPem,
      'requestheader-extra-headers-prefix': '["X-Remote-Extra-"]',
      'requestheader-group-headers': '["X-Remote-Group"]',
      'requestheader-uid-headers': '["X-Remote-Uid"]',
      'requestheader-username-headers': '["X-Remote-User"]',
    },
  };
}
