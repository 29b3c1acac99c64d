/** A valid value other than the default for each flag of `troupe up`, divided into starts whose flags fit together. */
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { rsaCertificate } from '../../harness/fixtures/rsa-certificate.js';
import { root } from '../../harness/source-rules.js';

/** A switch has the value `true`, as in `run.json`. */
export type Samples = Readonly<Record<string, string>>;

export interface SamplePlaces {
  readonly directory: string;
  /** `HOST:PORT` of an HTTP server of the test, for webhooks and traces. */
  readonly sink: string;
  readonly bus: string;
  readonly store: string;
  /** Three unused ports. */
  readonly ports: readonly number[];
}

const example = (name: string): string => path.join(root, 'deploy', 'examples', name);

function write({ directory }: SamplePlaces, name: string, content: string | object): string {
  const file = path.join(directory, name);
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content), { mode: 0o700 });
  return file;
}

const serverConfig = (kind: string, fields: object): object => ({
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind,
  ...fields,
});

const webhook = (places: SamplePlaces): string =>
  write(places, 'webhook', { clusters: [{ cluster: { server: `https://${places.sink}` } }], users: [{ user: {} }] });

export const SAMPLE_TOKEN = 'a-sample-token';

function accessSamples(places: SamplePlaces): Samples {
  const certificate = write(places, 'certificate.pem', rsaCertificate.chain);
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const key = write(places, 'signing.pem', String(privateKey.export({ type: 'pkcs8', format: 'pem' })));
  const issuer = { url: `https://${places.sink}`, audiences: ['dashboard'] };
  const jwt = [{ issuer, claimMappings: { username: { claim: 'sub', prefix: 'oidc:' } } }];
  return {
    '--authentication-config': write(places, 'oidc', serverConfig('AuthenticationConfiguration', { jwt })),
    '--authentication-token-webhook-cache-ttl': '1m',
    '--authentication-token-webhook-config-file': webhook(places),
    '--authentication-token-webhook-version': 'v1',
    '--authorization-mode': 'RBAC',
    '--no-anonymous-auth': 'true',
    '--dashboard-listen': `127.0.0.1:${places.ports[0]}`,
    '--dashboard-oidc-auth-params': 'prompt=consent',
    '--dashboard-oidc-client-id': 'dashboard',
    '--dashboard-oidc-client-secret-file': write(places, 'secret', 'secret'),
    '--dashboard-oidc-scopes': 'email',
    '--dashboard-tls-cert-file': certificate,
    '--dashboard-tls-key-file': write(places, 'key.pem', rsaCertificate.key),
    '--dashboard-url': 'https://dashboard.test',
    '--requestheader-allowed-names': 'proxy',
    '--requestheader-client-ca-file': certificate,
    '--requestheader-extra-headers-prefix': 'X-Extra-',
    '--requestheader-group-headers': 'X-Group',
    '--requestheader-uid-headers': 'X-Remote-Uid',
    '--requestheader-username-headers': 'X-User',
    '--service-account-issuer': 'https://tokens.test',
    '--service-account-jwks-uri': 'https://tokens.test/keys',
    '--service-account-key-file': key,
    '--service-account-max-token-expiration': '2h',
    '--service-account-signing-key-file': key,
    '--store-ca-file': certificate, // Beside --store, it would need a Redis with TLS.
    '--token-auth-file': write(places, 'tokens', `${SAMPLE_TOKEN},jane,1\n`),
  };
}

function controlPlaneSamples(places: SamplePlaces): Samples {
  const providers = [{ secretbox: { keys: [{ name: 'a', secret: btoa('x'.repeat(32)) }] } }];
  const resources = [{ resources: ['secrets'], providers }];
  return {
    '--admission-control-config-file': write(places, 'admission', serverConfig('AdmissionConfiguration', {})),
    '--api': `127.0.0.2:${places.ports[1]}`,
    '--audit-log-maxage': '3',
    '--audit-log-maxbackup': '4',
    '--audit-log-maxsize': '5',
    '--audit-log-path': path.join(places.directory, 'audit.log'),
    '--audit-policy': example('audit-policy.yaml'),
    '--audit-webhook-batch-buffer-size': '600',
    '--audit-webhook-batch-max-size': '7',
    '--audit-webhook-batch-max-wait': '1s',
    '--audit-webhook-config-file': webhook(places),
    '--cluster': 'sample',
    '--dashboard-port': String(places.ports[2]),
    '--disable-admission-plugins': 'LimitRanger',
    '--disable-crd-bundles': 'backup',
    '--enable-admission-plugins': 'AlwaysPullImages',
    '--encryption-config': write(places, 'keys', serverConfig('EncryptionConfiguration', { resources })),
    '--fast-replacement': 'off',
    '--helm': write(places, 'helm', ''),
    '--load-balancer-pool': '192.0.2.1-192.0.2.9',
    '--max-concurrent-image-pulls': '8',
    '--node-monitor-grace-period': '1m',
    '--rebalance': 'true',
    '--scheduler-config': example('scheduler.yaml'),
    '--service-cidr': '10.77.0.0/16',
    '--stall-limit': 'off',
    '--tracing-endpoint': `http://${places.sink}`,
    '--tracing-sample-ratio': '0.5',
  };
}

function nodeSamples(places: SamplePlaces): Samples {
  const apiVersion = 'credentialprovider.kubelet.k8s.io/v1';
  const name = path.basename(write(places, 'provider', ''));
  const providers = [{ name, apiVersion, matchImages: ['registry.test'], defaultCacheDuration: '1h' }];
  return {
    '--allowed-unsafe-sysctls': 'net.core.somaxconn',
    '--dns': 'external',
    '--dns-upstream': places.sink,
    '--edge': 'off',
    '--edge-address': '127.0.0.3',
    '--edge-hsts': 'off',
    '--edge-max-header-size': '20k',
    '--edge-max-headers': '50',
    '--edge-ports': '8081,8444',
    '--edge-proxy-protocol': '192.0.2.10/32',
    '--edge-trusted-proxies': '192.0.2.11/32',
    '--edge-underscores-in-headers': 'on',
    '--eviction-hard': 'memory.available<500Mi',
    '--image-credential-provider-bin-dir': places.directory,
    '--image-credential-provider-config': write(places, 'providers', { kind: 'CredentialProviderConfig', providers }),
    '--log-archive-size': '2Gi',
    '--log-retention': '90d',
    '--network': 'off',
    '--no-seccomp-default': 'true',
    '--nodes': '2',
    '--runtime': 'simulated',
    '--service-driver': 'nftables',
    '--shutdown-grace-period': '5s',
    '--system-reserved': 'memory=1Gi',
  };
}

export const embeddedSamples = (places: SamplePlaces): Samples => ({
  ...accessSamples(places),
  ...controlPlaneSamples(places),
  ...nodeSamples(places),
});

/** Also has the flags that contradict one of `embeddedSamples`. */
export function sharedStoreSamples(places: SamplePlaces): Samples {
  const authorizers = [{ type: 'RBAC', name: 'rbac' }];
  return {
    '--allow-chaos': 'true',
    '--api': `127.0.0.2:${places.ports[1]}`,
    '--authorization-config': write(places, 'authorizers', serverConfig('AuthorizationConfiguration', { authorizers })),
    '--bus': places.bus,
    '--load-balancer': 'off',
    '--network-plugin': 'external',
    '--network-policies': 'external',
    '--no-controllers': 'true',
    '--no-dashboard': 'true',
    '--node-shapes': write(places, 'node-shapes.yaml', { shapes: [{ name: 'big', count: 2, cpu: 64 }] }),
    '--runtime': 'simulated',
    '--service-proxy': 'external',
    '--store': places.store,
  };
}
