/** For each flag of `troupe up`, whether the cluster keeps it. A test fails for a flag that is missing here. */
import { networkPluginFlagNames } from '../../../server/flags/network-plugin-flags.js';

export const FLAGS_BY_LIFETIME = {
  /**
   * Kept if it is on the command line. As a key of `--config`, it lasts as long as the file has it, because
   * a start without `--config` reads the file again.
   */
  kept: [
    '--admission-control-config-file',
    '--audit-log-maxage',
    '--audit-log-maxbackup',
    '--audit-log-maxsize',
    '--audit-log-path',
    '--audit-policy',
    '--audit-webhook-batch-buffer-size',
    '--audit-webhook-batch-max-size',
    '--audit-webhook-batch-max-wait',
    '--audit-webhook-config-file',
    '--authorization-config',
    '--bus',
    '--cluster',
    '--disable-crd-bundles',
    '--dns',
    '--dns-upstream',
    '--edge-address',
    '--enable-admission-plugins',
    '--encryption-config',
    '--eviction-hard',
    '--helm',
    '--image-credential-provider-bin-dir',
    '--image-credential-provider-config',
    '--load-balancer',
    '--load-balancer-pool',
    '--max-concurrent-image-pulls',
    '--no-anonymous-auth',
    '--no-dashboard',
    '--node-monitor-grace-period',
    '--rebalance',
    '--scheduler-config',
    '--service-account-max-token-expiration',
    '--shutdown-grace-period',
    '--store',
    '--store-ca-file',
    '--system-reserved',
    '--tracing-endpoint',
    '--tracing-sample-ratio',
  ],
  /** Kept with the description of the machine, where 0.3.0 reads it too. Also as a key of `--config`. */
  machine: [
    '--api',
    '--authorization-mode',
    '--dashboard-port',
    '--hosts',
    '--log-archive-size',
    '--log-retention',
    '--node-container',
    '--node-shapes',
    '--nodes',
    '--runtime',
  ],
  /** Kept also as a key of `--config`, because the component that applies it stores its last value. */
  component: [
    '--edge',
    '--edge-hsts',
    '--edge-max-header-size',
    '--edge-max-headers',
    '--edge-ports',
    '--edge-proxy-protocol',
    '--edge-trusted-proxies',
    '--edge-underscores-in-headers',
    '--fast-replacement',
    '--network',
    ...networkPluginFlagNames,
    '--service-cidr',
    '--service-driver',
  ],
  /**
   * Grants access or relaxes a guard, or belongs to a flag that does. A start without it revokes it, and `troupe restart`
   * repeats it.
   */
  revocable: [
    '--allow-chaos',
    '--allowed-unsafe-sysctls',
    '--authentication-config',
    '--authentication-token-webhook-cache-ttl',
    '--authentication-token-webhook-config-file',
    '--authentication-token-webhook-version',
    '--dashboard-listen',
    '--dashboard-oidc-auth-params',
    '--dashboard-oidc-client-id',
    '--dashboard-oidc-client-secret-file',
    '--dashboard-oidc-scopes',
    '--dashboard-tls-cert-file',
    '--dashboard-tls-key-file',
    '--dashboard-url',
    '--disable-admission-plugins',
    '--no-seccomp-default',
    '--requestheader-allowed-names',
    '--requestheader-client-ca-file',
    '--requestheader-extra-headers-prefix',
    '--requestheader-group-headers',
    '--requestheader-uid-headers',
    '--requestheader-username-headers',
    '--service-account-issuer',
    '--service-account-jwks-uri',
    '--service-account-key-file',
    '--service-account-signing-key-file',
    '--stall-limit',
    '--token-auth-file',
  ],
  /** A mode for repairs, which any restart ends. */
  recovery: ['--no-controllers'],
  /** Says how to start, and is no setting of the cluster. */
  command: ['--config', '--data', '--demo', '--detach', '--kubeconfig-merge', '--no-detach', '--yes'],
  /** Another spelling, which counts as its flag. */
  alias: ['--audit-policy-file', '--encryption-provider-config'],
} as const;

export type Lifetime = keyof typeof FLAGS_BY_LIFETIME;

export const hasLifetime = (flag: string, ...lifetimes: readonly Lifetime[]): boolean =>
  lifetimes.some((lifetime) => (FLAGS_BY_LIFETIME[lifetime] as readonly string[]).includes(flag));

export const isKept = (flag: string): boolean => hasLifetime(flag, 'kept', 'machine', 'component');
