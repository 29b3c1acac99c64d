/** `troupe monitoring enable` and `disable`. They write API objects; the host that the settings name does the rest. */
import { readFileSync, statSync } from 'node:fs';
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { Pending, waitFor } from '../../../client/wait-for.js';
import { decodeText } from '../../../schemas/encoding/yaml/decode-text.js';
import {
  DEFAULT_SETTINGS,
  findSettingsError,
  MONITORING_NAME as NAME,
  MONITORING_NAMESPACE as NAMESPACE,
  type MonitoringSettings,
  readMonitoringSettings,
} from '../../../schemas/monitoring/monitoring-settings.js';
import { findFileError } from '../../../features/monitoring/host/check-files.js';
import {
  canInstallPackages,
  installMonitoringPackages,
  missingPackages,
} from '../../../features/monitoring/node/monitoring-packages.js';
import { NODE_EXPORTER } from '../../../features/monitoring/node/node-exporter.js';
import { machineName } from '../../../server/node/machine.js';
import { Progress } from '../../../server/process/progress.js';
import { confirm, isInteractive } from '../../../server/process/prompt.js';
import { isRunning, readStatus, statusLines } from './status.js';
import { stdout } from '../../../server/process/terminal.js';

type EnableOptions = ConnectOptions &
  Partial<Omit<MonitoringSettings, 'includeSites'>> & { readonly includeSites?: boolean; readonly yes?: boolean };

const RBAC = 'rbac.authorization.k8s.io';
const SECRET = `/api/v1/namespaces/${NAMESPACE}/secrets/${NAME}`;
const FILE_BYTES_MAX = 400 * 1024;
const START_MS = 60_000;
const POLL_MS = 500;

/** The identity of Prometheus, by API path. It can only scrape. */
const IDENTITY = {
  [`/api/v1/namespaces/${NAMESPACE}/serviceaccounts/${NAME}`]: { apiVersion: 'v1', kind: 'ServiceAccount' },
  [`/apis/${RBAC}/v1/clusterroles/${NAME}`]: {
    apiVersion: `${RBAC}/v1`,
    kind: 'ClusterRole',
    rules: [{ nonResourceURLs: ['/metrics', '/metrics/*'], verbs: ['get'] }],
  },
  [`/apis/${RBAC}/v1/clusterrolebindings/${NAME}`]: {
    apiVersion: `${RBAC}/v1`,
    kind: 'ClusterRoleBinding',
    roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: NAME },
    subjects: [{ kind: 'ServiceAccount', namespace: NAMESPACE, name: NAME }],
  },
};

/** Throws a one-line Error. Nothing is changed if a setting is invalid. Idempotent. */
export async function enableMonitoring(options: EnableOptions): Promise<void> {
  const client = await ClusterClient.connect(options);
  try {
    await readStatus(client);
    const stored = await client.find(SECRET);
    const wanted = { ...(stored ? readMonitoringSettings(stored) : DEFAULT_SETTINGS), ...changesOf(options) };
    throwIf(findSettingsError(wanted));
    const settings = { ...wanted, host: await chooseHost(client, wanted.host) };
    if ([machineName(), 'local'].includes(settings.host) || options.yes) await ensurePackages(settings, options.yes);
    throwIf(await findFileError(settings));
    const data = Object.fromEntries(
      Object.entries(settings).map(([key, text]) => [key, Buffer.from(text).toString('base64')]),
    );
    for (const [path, object] of Object.entries({
      ...IDENTITY,
      [SECRET]: { apiVersion: 'v1', kind: 'Secret', data },
    })) {
      const call = { body: { ...object, metadata: { name: NAME } }, contentType: 'application/apply-patch+yaml' };
      await client.json('PATCH', path, { ...call, query: { fieldManager: 'troupe', force: 'true' } });
    }
    await waitUntilRunning(client);
  } finally {
    client.close();
  }
}

/** Idempotent. The ClusterRole stays, because other bindings may use it. */
export async function disableMonitoring(options: ConnectOptions): Promise<void> {
  const client = await ClusterClient.connect(options);
  try {
    const paths = [SECRET, ...Object.keys(IDENTITY).filter((path) => !path.includes('/clusterroles/'))];
    for (const path of paths) await client.remove(path);
    stdout.write(
      "Monitoring is off, and its servers stop within 30 s. The samples stay in `monitoring` in the host's data directory.\n",
    );
  } finally {
    client.close();
  }
}

function throwIf(problem: string | undefined): void {
  if (problem !== undefined) throw new Error(problem);
}

function changesOf(options: EnableOptions): Partial<MonitoringSettings> {
  const keys = (Object.keys(DEFAULT_SETTINGS) as (keyof MonitoringSettings)[]).filter(
    (key) => options[key] !== undefined,
  );
  const isFile = (key: string) => key === 'rules' || key === 'alertmanagerConfig';
  return Object.fromEntries(
    keys.map((key) => [key, isFile(key) ? readText(String(options[key])) : String(options[key])]),
  );
}

function readText(file: string): string {
  if (file === '') return '';
  const stats = statSync(file, { throwIfNoEntry: false });
  if (!stats?.isFile()) throw new Error(`cannot read ${file}: no such file`);
  if (stats.size > FILE_BYTES_MAX) throw new Error(`${file} is larger than 400 KiB`);
  return decodeText(readFileSync(file));
}

async function chooseHost(client: ClusterClient, wanted: string): Promise<string> {
  const targets = await client.get<readonly { labels: { instance: string } }[]>('/metrics/targets', {
    job: 'troupe-host',
  });
  const hosts = targets.map(({ labels }) => labels.instance);
  if (hosts.length === 0) throw new Error('no host supports monitoring: upgrade the control plane');
  const host = wanted || (hosts.length === 1 ? hosts[0]! : machineName());
  if (hosts.includes(host)) return host;
  throw new Error(`no host is called ${JSON.stringify(host)}: use --host with one of ${hosts.join(', ')}`);
}

/** Without root, the host's status reports what is missing, because the host may be on another machine. */
async function ensurePackages({ excludeJobs }: MonitoringSettings, assumeYes = false): Promise<void> {
  const exporter = excludeJobs.includes('node-exporter') ? [] : [NODE_EXPORTER];
  const missing = missingPackages(['prometheus', 'prometheus-alertmanager', ...exporter]);
  if (missing.length === 0 || !canInstallPackages()) return;
  const question = `Install the Debian packages ${missing.join(', ')} with apt-get?`;
  if (!assumeYes && !(isInteractive() && (await confirm(question, true))))
    throw new Error(`monitoring needs the Debian packages ${missing.join(', ')}: install them, or use --yes`);
  await installMonitoringPackages(missing, new Progress());
}

async function waitUntilRunning(client: ClusterClient): Promise<void> {
  const wait = { deadlineMs: START_MS, intervalMs: POLL_MS, timeoutMessage: (reason: string) => reason };
  const running = await waitFor(wait, async () => {
    const status = await readStatus(client);
    if (isRunning(status)) return status;
    const failure = `monitoring is enabled, but not running on host ${status.host}`;
    const error = status.error ?? status.prometheus?.error ?? status.alertmanager?.error;
    if (error !== undefined) throw new Error(`${failure}: ${error}`);
    return new Pending(`${failure}: the servers are still starting`);
  });
  stdout.lines([...statusLines(running), '', 'Run `troupe monitoring status` to see targets and alerts.']);
}
