/**
 * The settings of the Prometheus and Alertmanager that Troupe runs. Monitoring is enabled while their Secret exists. It
 * is a Secret because receivers and remote-write URLs hold credentials.
 */
import type { KubeObject } from '../meta/object.js';

export const MONITORING_NAMESPACE = 'kube-system';
/** The name of the Secret, the ServiceAccount, the ClusterRole and its binding. */
export const MONITORING_NAME = 'troupe-monitoring';
export const MONITORING_KEY = `${MONITORING_NAMESPACE}/${MONITORING_NAME}`;

export interface MonitoringSettings {
  /** The host that runs both servers and stores their data. */
  readonly host: string;
  readonly scrapeInterval: string;
  readonly retention: string;
  readonly retentionSize: string;
  /** Comma-separated jobs that are not scraped. */
  readonly excludeJobs: string;
  /** `true` also scrapes the nodes of sites. */
  readonly includeSites: string;
  readonly remoteWriteUrl: string;
  /** A Prometheus rule file, in addition to Troupe's. */
  readonly rules: string;
  readonly alertmanagerConfig: string;
}

export const DEFAULT_SETTINGS: MonitoringSettings = {
  host: '',
  scrapeInterval: '30s',
  retention: '15d',
  retentionSize: '2GB',
  excludeJobs: '',
  includeSites: 'false',
  remoteWriteUrl: '',
  rules: '',
  alertmanagerConfig: '',
};

/** The `job` labels of the targets. All but `troupe-host` and `kubernetes-pods` are those of kube-prometheus. */
export const JOBS = [
  'apiserver',
  'kube-state-metrics',
  'troupe-host',
  'kube-scheduler',
  'kube-controller-manager',
  'kubelet',
  'kube-proxy',
  'node-exporter',
  'kubernetes-pods',
] as const;
export type Job = (typeof JOBS)[number];

/** Lists the jobs besides `kubelet` that a node's agent serves. Simulated nodes lack it. */
export const NODE_JOBS_ANNOTATION = 'node.troupe.dev/metrics-jobs';

export const isJob = (name: string): name is Job => (JOBS as readonly string[]).includes(name);

/** Keys that are absent have their defaults. */
export function readMonitoringSettings(secret: KubeObject): MonitoringSettings {
  const { data = {} } = secret as { data?: Readonly<Record<string, string>> };
  const decoded = Object.entries(data).map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]);
  return { ...DEFAULT_SETTINGS, ...(Object.fromEntries(decoded) as Partial<MonitoringSettings>) };
}

/** Returns the first problem as one line, or undefined. Prometheus and Alertmanager check their own files. */
export function findSettingsError(settings: MonitoringSettings): string | undefined {
  const { scrapeInterval, retention, retentionSize, excludeJobs, includeSites, remoteWriteUrl } = settings;
  const unknown = Object.keys(settings).find((key) => !Object.hasOwn(DEFAULT_SETTINGS, key));
  if (unknown !== undefined) return `unknown setting ${JSON.stringify(unknown)}`;
  const [, count, unit] = /^([1-9]\d{0,2})([sm])$/.exec(scrapeInterval) ?? [];
  // The rules compute rates over five minutes, which takes at least two samples.
  if (!(Number(count) * (unit === 'm' ? 60 : 1) <= 120))
    return `invalid scrape interval ${JSON.stringify(scrapeInterval)}: use 1s to 2m, such as 30s`;
  if (!/^[1-9]\d{0,3}[hdw]$/.test(retention))
    return `invalid retention ${JSON.stringify(retention)}: use hours, days or weeks, such as 15d`;
  if (!/^[1-9]\d{0,4}[MGT]B$/.test(retentionSize))
    return `invalid retention size ${JSON.stringify(retentionSize)}: use MB, GB or TB, such as 2GB`;
  const job = excludeJobs === '' ? undefined : excludeJobs.split(',').find((name) => !isJob(name));
  if (job !== undefined) return `unknown job ${JSON.stringify(job)}: the jobs are ${JOBS.join(', ')}`;
  if (!/^(true|false)$/.test(includeSites)) return 'includeSites must be true or false';
  if (remoteWriteUrl !== '' && !/^https?:\/\/[^\s/]\S*$/.test(remoteWriteUrl))
    return 'invalid remote-write URL: it must begin with http:// or https://';
  return undefined;
}

export type MonitoringServer = 'prometheus' | 'alertmanager';

export interface ServerStatus {
  readonly isReady: boolean;
  /** Its address on the host's machine. */
  readonly url?: string;
  /** Why it is not running. */
  readonly error?: string;
}

/** The response of `GET /monitoring/status`. */
export interface MonitoringStatus {
  readonly isEnabled: boolean;
  readonly host?: string;
  /** Why the latest settings are not in effect. */
  readonly error?: string;
  readonly prometheus?: ServerStatus;
  readonly alertmanager?: ServerStatus;
}
