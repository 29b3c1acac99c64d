/** An ingress proxy whose only Ingress never changes, so that only its timer can renew the default certificate. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { DEFAULT_CERTIFICATE } from '../../../node-agent/ingress-proxy/haproxy/certificate-files.js';
import {
  IngressProxyReconciler,
  type ProxyDriver,
} from '../../../node-agent/ingress-proxy/ingress-proxy-reconciler.js';
import type {
  IngressProxyAgent,
  IngressProxyDependencies,
} from '../../../node-agent/ingress-proxy/lazy-ingress-proxy.js';
import { ingressClassFeed, ingressFeed } from '../../../schemas/messages/ingress-feeds.js';
import { createDefaultCertificate } from '../../../server/node/ingress-proxy-certificate.js';
import type { AgingCluster, RenewalCheck } from './aging-cluster.js';

const defaultBackend = { service: { name: 'web', port: { number: 80 } } };
const items: Readonly<Record<string, [string, object][]>> = {
  [ingressClassFeed.name]: [['troupe', { isOurs: true }]],
  [ingressFeed.name]: [['default/web', { created: '2026-01-01T00:00:00Z', className: 'troupe', defaultBackend }]],
};
const noConfig = { onChange() {}, retainOnly() {} };
const agent = {
  feeds: { subscribe: ({ name }: { name: string }) => ({ items: new Map(items[name]), position: '1', onChange() {} }) },
  ingressSecrets: noConfig,
  ingressCaBundles: noConfig,
  recordEvent() {},
} as unknown as IngressProxyAgent;

export async function startIngressProxy(cluster: AgingCluster): Promise<RenewalCheck> {
  const node = 'ingress';
  const { clock, random, logger, dataDirectory: directory } = cluster.createContext(node);
  const file = path.join(directory, DEFAULT_CERTIFICATE);
  writeFileSync(file, createDefaultCertificate(node, cluster.portsYearsAgo(2)));
  const driver: ProxyDriver = {
    async serve(_, { ownCertificate }) {
      writeFileSync(file, ownCertificate);
      return { applied: 'reloaded', refused: [] };
    },
    isRunning: async () => true,
    // The reconciler does not try to bind addresses that HAProxy already has.
    listenAddresses: async () => new Set(['127.0.0.1:80', '127.0.0.1:443']),
    async terminate() {},
    stop() {},
  };
  const deps: IngressProxyDependencies = {
    node,
    clock,
    logger,
    directory,
    addresses: ['127.0.0.1'],
    reachedAt: [],
    executable: async () => ({ reason: 'HAProxy is simulated' }),
    requestLog: { file: '', open: () => Promise.reject(new Error('HAProxy is simulated')) },
    makeCertificate: async () => createDefaultCertificate(node, { clock, random }),
  };
  const reconciler = new IngressProxyReconciler(deps, agent, () => {}, driver);
  reconciler.requests.read = () => {};
  return () => cluster.expectDaysLeft(20, { 'ingress proxy': readFileSync(file, 'utf8') });
}
