/** `--dashboard-url`: the dashboard over HTTPS, where each user logs in with OIDC or a token. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { createSecureContext, createServer, type Server } from 'node:tls';
import { DashboardServer } from '../server/dashboard-server.js';
import { InProcessBackends } from '../server/in-process-backends.js';
import { TokenSessions } from '../server/token-sessions.js';
import { joinHostPort } from '../../../schemas/addresses/listen-address.js';
import { dashboardDirectory } from '../../../server/process/installation.js';
import type { ProcessContext } from '../../../server/process/process-ports.js';
import { watchConfigFile } from '../../../server/process/watch-config-file.js';
import { DashboardListener } from './dashboard-listener.js';
import { loadOidcClient } from './oidc-settings.js';
import type { Listen, ListenerFlags } from '../../feature.js';

const HANDSHAKE_DEADLINE_MS = 30_000;

/** Checks the flags and their files before anything else starts. Throws a one-line Error. */
export function loadTeamDashboard(flags: ListenerFlags, context: ProcessContext): Listen {
  const { dashboardUrl, dashboardTlsCertFile: certFile, dashboardTlsKeyFile: keyFile } = flags;
  if (dashboardUrl === undefined)
    throw new Error('--dashboard-listen, --dashboard-tls-* and --dashboard-oidc-* require --dashboard-url');
  if (certFile === undefined || keyFile === undefined)
    throw new Error('--dashboard-url requires --dashboard-tls-cert-file and --dashboard-tls-key-file');
  const publicUrl = new URL(dashboardUrl);
  const { clock, random, logger, progress, cleanups } = context;
  const oidc = loadOidcClient(flags, publicUrl, clock);
  if (!isValidFor(readKeyPair(certFile, keyFile).cert, publicUrl))
    progress.print(`Warning: the certificate in ${certFile} is not valid for ${publicUrl.hostname}.`);

  return async (gateway, apiHost) => {
    const backends = new InProcessBackends(gateway);
    const accepts = (bearer: string): Promise<boolean> =>
      backends
        .connect(bearer, '')
        .identify()
        .then(Boolean, () => false);
    const sessions = new TokenSessions({ clock, random, logger, accepts, oidc });
    const server = new DashboardServer({ sessions, backends, clock, publicUrl, directory: dashboardDirectory });
    const tls = createTlsServer(server);
    const useKeyPair = (): void => {
      const pair = readKeyPair(certFile, keyFile);
      tls.setSecureContext(pair);
      sessions.useSecret(createPrivateKey(pair.key).export({ type: 'pkcs8', format: 'der' }));
    };
    for (const file of [certFile, keyFile]) await watchConfigFile(file, context, useKeyPair);
    const listener = new DashboardListener(
      async () => ({ accept: (socket) => void tls.emit('connection', socket) }),
      (error) => logger.error({ error: error.message }, 'failed to serve the dashboard'),
    );
    const { host, port } = flags.dashboardListen ?? { host: apiHost, port: Number(publicUrl.port || 443) };
    const address = joinHostPort(host, await listener.start(host, port));
    cleanups.push(() => listener.stop());
    progress.print(`Serving the dashboard for ${publicUrl.origin} on ${address}.`);
  };
}

function createTlsServer(server: DashboardServer): Server {
  const options = { ALPNProtocols: ['http/1.1'], handshakeTimeout: HANDSHAKE_DEADLINE_MS };
  return createServer(options, (socket) => server.accept(socket)).on('tlsClientError', (_error, socket) =>
    socket.destroy(),
  );
}

function readKeyPair(certFile: string, keyFile: string): { cert: string; key: string } {
  try {
    const [cert, key] = [certFile, keyFile].map((file) => readFileSync(file, 'utf8').replace(/^\uFEFF/, '')) as [
      string,
      string,
    ];
    if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
      throw new Error('the key does not belong to the certificate');
    createSecureContext({ cert, key });
    return { cert, key };
  } catch (error) {
    throw new Error(
      `failed to load the dashboard's certificate ${certFile} and key ${keyFile}: ${(error as Error).message}`,
    );
  }
}

/** Only a warning, because a load balancer in front may present another certificate. */
function isValidFor(pem: string, { hostname }: URL): boolean {
  const [certificate, name] = [new X509Certificate(pem), hostname.replace(/^\[|\]$/g, '')];
  return (isIP(name) ? certificate.checkIP(name) : certificate.checkHost(name)) !== undefined;
}
