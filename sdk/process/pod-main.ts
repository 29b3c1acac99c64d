/** The process in an extension's pod: `node runner.mjs FILE`. */
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { podEndpoint } from '../../client/pod-endpoint.js';
import { podLayout } from '../manifests/workload-manifests.js';
import { lineLogger } from './line-logger.js';
import { loadExtension } from './load-extension.js';
import { startInProcess } from './start-in-process.js';
import { drainWebhook, serveWebhook } from './webhook-server.js';

/** Calls keep arriving until the API server has seen that the pod left its Service. */
const UNROUTED_MS = 5_000;
/** Less than the pod's grace period. */
const STOP_MS_MAX = 9_000;

process.on('uncaughtException', (error) => {
  lineLogger.error({ error }, 'the extension crashed');
  process.exit(1);
});

const { extension } = await loadExtension(process.argv[2]!, { isStripped: true });
const running = startInProcess(extension, podEndpoint);
const readTls = (name: string) => readFileSync(`${podLayout.tls}/${name}`, 'utf8');
const webhook =
  extension.type === 'admission'
    ? await serveWebhook(
        running,
        { cert: readTls('tls.crt'), key: readTls('tls.key') },
        { port: podLayout.webhookPort },
      )
    : undefined;
// It shares the extension's thread, so an endless loop fails the liveness probe.
createServer(({ url }, response) => response.writeHead(url !== '/readyz' || running.isReady ? 200 : 503).end()).listen(
  podLayout.healthPort,
);

async function stop(): Promise<void> {
  if (webhook) await Promise.race([drainWebhook(webhook, pause(UNROUTED_MS)), pause(STOP_MS_MAX)]);
  await running.stop();
  process.exit(0);
}

process.once('SIGTERM', () => void stop());
