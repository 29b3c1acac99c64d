/** `troupe monitoring status`. It exits with 1 if monitoring is enabled and a server is not ready. */
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { hasCode } from '../../../client/server-error.js';
import type { MonitoringStatus, ServerStatus } from '../../../schemas/monitoring/monitoring-settings.js';
import { stdout } from '../../../server/process/terminal.js';

type Labels = Readonly<Record<string, string>>;

interface Target {
  readonly labels: Labels;
  readonly health: string;
  readonly lastError: string;
}

interface Alert {
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly state: string;
}

const API = '/monitoring/prometheus/api/v1';
const LINES_MAX = 20;

export const isRunning = ({ error, prometheus, alertmanager }: MonitoringStatus): boolean =>
  !error && prometheus?.isReady === true && alertmanager?.isReady === true;

export const readStatus = (client: ClusterClient): Promise<MonitoringStatus> =>
  client.get<MonitoringStatus>('/monitoring/status').catch((error: unknown) => {
    if (!hasCode(error, 404)) throw error;
    throw new Error('this cluster does not support monitoring: check that the kubeconfig selects a Troupe cluster');
  });

export async function showMonitoring(options: ConnectOptions & { readonly output?: 'json' }): Promise<void> {
  const client = await ClusterClient.connect(options);
  try {
    const status = await readStatus(client);
    const found = status.prometheus?.isReady ? await readFindings(client) : undefined;
    const lines = [...statusLines(status), ...(found ? findingLines(found) : [])];
    if (options.output === 'json') stdout.json({ ...status, ...found });
    else stdout.lines(lines);
    if (status.isEnabled && !isRunning(status)) process.exitCode = 1;
  } finally {
    client.close();
  }
}

async function readFindings(client: ClusterClient) {
  const [{ data: scraped }, { data: active }] = await Promise.all([
    client.get<{ data: { activeTargets: readonly Target[] } }>(`${API}/targets`, { state: 'active' }),
    client.get<{ data: { alerts: readonly Alert[] } }>(`${API}/alerts`),
  ]);
  const withHealth = (health: string) => scraped.activeTargets.filter((target) => target.health === health);
  const down = withHealth('down').map(({ labels, lastError }) => ({ labels, error: lastError }));
  return { targets: { total: scraped.activeTargets.length, up: withHealth('up').length, down }, alerts: active.alerts };
}

function serverText(server: ServerStatus | undefined): string {
  return server?.isReady ? `ready at ${server.url}` : (server?.error ?? 'not ready');
}

export function statusLines({ isEnabled, host, error, prometheus, alertmanager }: MonitoringStatus): string[] {
  if (!isEnabled) return ['Monitoring is off. Run `troupe monitoring enable` to start it.'];
  return [
    `Host          ${host}`,
    ...(error ? [`Error         ${error}`] : []),
    `Prometheus    ${serverText(prometheus)}`,
    `Alertmanager  ${serverText(alertmanager)}`,
  ];
}

function findingLines({ targets, alerts }: Awaited<ReturnType<typeof readFindings>>): string[] {
  const limited = (all: readonly string[]) => {
    const lines = [...new Set(all)]; // A kubelet's three targets fail alike.
    return [
      ...lines.slice(0, LINES_MAX),
      ...(lines.length > LINES_MAX ? [`  and ${lines.length - LINES_MAX} more; use -o json`] : []),
    ];
  };
  const firing = alerts.filter(({ state }) => state === 'firing');
  return [
    `Targets       ${targets.up} of ${targets.total} up`,
    ...(targets.total === 0 ? ['  Prometheus has not discovered any. If this lasts, it cannot reach the API.'] : []),
    ...limited(targets.down.map(({ labels, error }) => `  ${labels['job']} ${labels['instance']}: ${error}`)),
    `Alerts        ${firing.length} firing, ${alerts.length - firing.length} pending`,
    ...limited(
      firing.map(({ labels, annotations }) => `  ${labels['alertname']}: ${annotations['description'] ?? ''}`),
    ),
  ];
}
