/** Validates settings before they are stored, using the code that hosts, gateways and node agents run at startup. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseThresholds } from '../../node-agent/housekeeping/thresholds.js';
import { upstreamChoice } from '../../node-agent/dns/upstream-servers.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { FIXED_PORTS, fleetPorts } from '../../schemas/fleet/fleet-ports.js';
import { SETTINGS_BYTES_MAX, type SettingFlags, type SettingValues } from '../../schemas/fleet/settings.js';
import { SITE_LABEL } from '../../schemas/sites/site.js';
import { CONTROL_PLANE_LABEL, forbiddenNodeLabels, isMachineSetting } from '../../schemas/kinds/core/node-labels.js';
import { overlaps, parseIpRange } from '../../schemas/go/ip-address.js';
import { dns1123Subdomain } from '../../schemas/meta/names.js';
import { loadAccessControls } from '../../server/api/access-controls.js';
import { parseBatchMaxWaitMs } from '../../server/audit/audit-webhook.js';
import { durationMs } from '../../server/process/durations.js';
import type { GatewayOptions } from '../../server/cluster/gateway.js';
import type { HostOptions } from '../../server/cluster/host.js';
import type { NodeOptions } from '../../server/cluster/node.js';
import { type BalancerPoolFlag, parseBalancerFlags } from '../../server/flags/balancer-pool-flag.js';
import { parseNodeGraceMs } from '../../server/flags/node-grace-flag.js';
import type { NodeLabels } from '../../server/flags/node-registration-flags.js';
import { parsePodRangeFlags } from '../../server/flags/pod-range-flags.js';
import { processCommands, type ProcessRole } from './setting-flags.js';
import { readCredentialProviders } from '../../server/node/credential-provider-config.js';
import { loadEncryption } from '../../server/control-plane/encryption.js';
import { runCleanups, type ProcessContext, processPorts } from '../../server/process/process-ports.js';
import { Progress } from '../../server/process/progress.js';
import { parseSystemReserved } from '../../server/node/reserved-resources.js';
import { loadSchedulerConfiguration } from '../../server/control-plane/scheduler-config.js';
import { parseServiceRangeFlag } from '../../server/control-plane/service-ranges.js';
import { processSettings } from './process-settings.js';

/** Throws an Error that names the flag. `typed` are the flags as the user gave them, for the file names in messages. */
export async function checkSettings(settings: SettingValues, typed: SettingFlags = {}): Promise<void> {
  if (Buffer.byteLength(JSON.stringify(settings)) > SETTINGS_BYTES_MAX)
    throw new Error(`the settings and their files are larger than ${SETTINGS_BYTES_MAX} bytes`);
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-settings-'));
  const context: ProcessContext = {
    ...processPorts(silentLogger, new Progress()),
    dataDirectory: directory,
    cleanups: [],
  };
  try {
    await checkHost(parseAs('host', settings, directory));
    await checkGateway(parseAs('gateway', settings, directory), context);
    checkNode(parseAs('node', settings, directory));
  } catch (error) {
    let message = (error as Error).message.replace(/^error: /, '');
    for (const [flag, names] of Object.entries(settings.flags))
      for (const [index, name] of names.entries())
        message = message.split(`${directory}/${name}`).join(typed[flag]?.[index] ?? `(the stored ${flag})`);
    throw new Error(message);
  } finally {
    await runCleanups(context.cleanups);
    rmSync(directory, { recursive: true });
  }
}

/** Writes the role's files, and returns the options that its command would get. */
function parseAs<T>(role: ProcessRole, settings: SettingValues, directory: string): T {
  const { args, files } = processSettings(settings, role, directory);
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text, { mode: 0o600 });
  const command = processCommands()[role].exitOverride();
  const required = command.options.filter(({ mandatory }) => mandatory).map(({ long }) => `${long}=unused`);
  command.configureOutput({ writeErr: () => {} }).action(() => {});
  return command.parse([...required, ...args], { from: 'user' }).opts() as T;
}

async function checkHost(options: HostOptions & BalancerPoolFlag): Promise<void> {
  loadSchedulerConfiguration(options);
  parseBalancerFlags(options);
  parseNodeGraceMs(options);
  await loadEncryption(options);
  const [pods, services] = [parsePodRangeFlags(options), parseServiceRangeFlag(options.serviceCidr)];
  if (pods && services && overlaps(pods.cluster, parseIpRange(services.range)!))
    throw new Error(
      `--cluster-cidr ${options.clusterCidr ?? '(the default)'} overlaps --service-cidr ${services.range}`,
    );
}

async function checkGateway(options: GatewayOptions, context: ProcessContext): Promise<void> {
  const { auditLogPath: log, apiserverCertExtraSans: names } = options;
  if (log !== undefined && (log !== path.basename(log) || !/^.+\.log$/.test(log)))
    throw new Error(
      `--audit-log-path ${log}: hosts and gateways write only to their own directories; give a file name, such as audit.log`,
    );
  for (const name of names?.split(',').map((part) => part.trim()) ?? [])
    if (isIP(name) === 0 && dns1123Subdomain(name.toLowerCase().replace(/^\*\./, '')).length > 0)
      throw new Error(`--apiserver-cert-extra-sans: ${JSON.stringify(name)} is neither a DNS name nor an IP address`);
  if (options.auditWebhookBatchMaxWait !== undefined) parseBatchMaxWaitMs(options.auditWebhookBatchMaxWait);
  await loadAccessControls({ ...options, auditLogPath: log && path.join(context.dataDirectory, log) }, context);
}

function checkNode(options: NodeOptions): void {
  const { imageCredentialProviderConfig: config, imageCredentialProviderBinDir: programs } = options;
  if (config !== undefined || programs !== undefined) readCredentialProviders(config, programs);
  if (options.dnsUpstream !== undefined) upstreamChoice(options.dnsUpstream);
  if (options.systemReserved !== undefined) parseSystemReserved(options.systemReserved);
  if (options.evictionHard !== undefined) parseThresholds(options.evictionHard);
  if (options.shutdownGracePeriod !== undefined) durationMs(options.shutdownGracePeriod);
  // An agent that got the port first would keep the server from starting.
  if ([fleetPorts.api, ...FIXED_PORTS].includes(options.kubeletPort ?? 0))
    throw new Error(`--kubelet-port ${options.kubeletPort}: the control plane uses this port; the usual one is 10250`);
  checkLabels(options.nodeLabels ?? {});
}

/** Applies the kubelet's restrictions, except that a node may set any role other than control-plane. */
function checkLabels(labels: NodeLabels): void {
  const own = [CONTROL_PLANE_LABEL, 'kubernetes.io/hostname'].find((key) => key in labels);
  if (own !== undefined) throw new Error(`--node-labels: Troupe sets ${own} itself; remove it from the list`);
  if (SITE_LABEL in labels)
    throw new Error(`--node-labels: a node may not set ${SITE_LABEL}; use \`troupe machines token --site\``);
  const reserved = forbiddenNodeLabels(labels).filter((key) => !isMachineSetting(key));
  if (reserved.length > 0)
    throw new Error(`--node-labels: a node may not set ${reserved.join(', ')} on itself; use \`kubectl label node\``);
}
