/** The certificates of a multi-process cluster: a host renews the shared ones, and a gateway its own. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Certificates } from '../../../gateway/access/certificates.js';
import { ServiceAccountTokens } from '../../../gateway/access/service-account-tokens.js';
import { isSignedByOneOf } from '../../../gateway/access/stored-ca.js';
import type { TlsFiles } from '../../../gateway/http/https-server.js';
import { MemoryStore } from '../../../runtime/snapshots/memory-store.js';
import { followCertificates, maintainCertificates, tlsOf } from '../../../server/auth/served-certificates.js';
import { onCaChange } from '../../../server/cluster/ca-watcher.js';
import { ensureHostCertificates, loadGatewayCertificates } from '../../../server/cluster/cluster-certificates.js';
import { type AgingCluster, type RenewalCheck, SERVER_NAMES } from './aging-cluster.js';

export async function startHostAndGateway(cluster: AgingCluster): Promise<RenewalCheck> {
  const [host, gateway] = [cluster.createContext('host'), cluster.createContext('gateway')];
  const store = new MemoryStore({ clock: host.clock, turn: host.turn, incarnation: 'host' });
  const { clock, random } = cluster.portsYearsAgo(4.5);
  await new Certificates(store, clock, random).ensure(SERVER_NAMES);
  await ServiceAccountTokens.open(store, clock, random, async () => true);
  followCertificates(await ensureHostCertificates(store, host), host, undefined, onCaChange(store, host));

  const certificates = await loadGatewayCertificates(store, 'localhost', gateway);
  let tls = tlsOf(certificates);
  const server = { renewCertificates: (next: TlsFiles) => void (tls = next) };
  const file = maintainCertificates(
    { url: 'https://localhost', server, certificates },
    gateway,
    onCaChange(store, gateway),
  );
  return () => {
    const kubeconfig = readFileSync(file, 'utf8');
    const ca = atob(/certificate-authority-data"?: "?([\w+/=]+)/.exec(kubeconfig)![1]!);
    const admin = atob(/client-certificate-data"?: "?([\w+/=]+)/.exec(kubeconfig)![1]!);
    cluster.expectDaysLeft(100, { gateway: tls.certificatePem, kubeconfig: admin });
    cluster.expectDaysLeft(1_800, { "kubeconfig's CA": ca });
    const isTrusted = isSignedByOneOf(new X509Certificate(tls.certificatePem), ca);
    cluster.expect('a gateway is trusted', isTrusted, "the kubeconfig's CA did not sign its certificate");
  };
}
