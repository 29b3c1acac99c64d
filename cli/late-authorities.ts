/**
 * Node reads all authorities that it trusts, its own and those of NODE_EXTRA_CA_CERTS, as soon as TLS is used at all. They take 2 MB, and most servers never call anybody whom
 * one of them has certified. Told to trust OpenSSL's instead (node-flags), it doesn't read ahead. It then trusts none, until the first connection that needs them gives it the usual ones back.
 */

/** What `environment` asks for is followed, as by any Node. Node refuses two choices at once, so node-flags takes back the others. */
export function trustsUsualAuthoritiesWhenNeeded(environment: NodeJS.ProcessEnv): void {
  const options = (environment['NODE_OPTIONS'] ?? '').split(/\s+/);
  if (!process.execArgv.includes('--use-openssl-ca') || options.includes('--use-openssl-ca')) return;
  const trustsSystem = options.includes('--use-system-ca') || environment['NODE_USE_SYSTEM_CA'] === '1';
  const tls = process.getBuiltinModule('node:tls');
  // A context that names its own authority would make Node read the default ones, too.
  tls.setDefaultCACertificates([]);
  const { createSecureContext } = tls;
  // Every connection and every server of Node's gets its context from this property.
  tls.createSecureContext = (settings) => {
    if (!settings?.ca) {
      tls.createSecureContext = createSecureContext;
      const system = trustsSystem ? tls.getCACertificates('system') : [];
      tls.setDefaultCACertificates([...tls.getCACertificates('bundled'), ...system, ...tls.getCACertificates('extra')]);
    }
    return createSecureContext(settings);
  };
}
