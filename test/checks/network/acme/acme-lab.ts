/** A node on which Pebble and cert-manager run as pods. No request leaves the machine. */
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import Docker from 'dockerode';
import { addonObjects } from '../../../../cli/commands/addon/addon-chart.js';
import { findAddon } from '../../../../cli/commands/addon/catalogue.js';
import { buildBusyboxImage } from '../../../../node-agent/containers/docker/local-image.js';
import { DnsServer } from '../../../../node-agent/dns/dns-server.js';
import { recordTypes } from '../../../../node-agent/dns/message-format.js';
import { writeAnswer } from '../../../../node-agent/dns/message-writer.js';
import { readQuery } from '../../../../node-agent/dns/query.js';
import { codeOnly } from '../../../../node-agent/dns/reply.js';
import { aPod } from '../../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { certificateFor, type ProxyPorts, requestProxy } from '../../../harness/cluster/ingress-proxy-fixture.js';
import { freePort } from '../../../harness/cluster/nats-server.js';
import { runTroupe, startTroupe, type TroupeProcess } from '../../../harness/cluster/troupe-process.js';

export const LIFETIME_SECONDS = 3_600;
const NXDOMAIN = 3;
const PEBBLE = { host: 'pebble.default', port: 14_000, managementPort: 15_000 };
const PEBBLE_SETTINGS = {
  listenAddress: `:${PEBBLE.port}`,
  managementListenAddress: `:${PEBBLE.managementPort}`,
  certificate: '/settings/chain',
  privateKey: '/settings/key',
  httpPort: 80,
  tlsPort: 443,
  retryAfter: { authz: 1, order: 1 },
  profiles: { default: { description: 'default', validityPeriod: LIFETIME_SECONDS } },
};
/** Without reuse, each renewal must pass a challenge too. */
const PEBBLE_VARIABLES = { PEBBLE_VA_NOSLEEP: '1', PEBBLE_AUTHZREUSE: '0' };

export class AcmeLab {
  private constructor(
    readonly troupe: TroupeProcess,
    readonly ports: ProxyPorts,
    private readonly programs: string,
    /** What the node's upstream DNS server knows. */
    private readonly records: Map<string, string>,
  ) {}

  static async start(t: ExecutionContext, programs: string, haproxy: string): Promise<AcmeLab> {
    const records = new Map<string, string>();
    const upstream = await DnsServer.start('127.0.0.1', 0, async (message) => {
      const query = readQuery(message);
      if (!query || !('question' in query)) return undefined;
      const address = records.get(query.name);
      if (address === undefined) return codeOnly({ ...query, code: NXDOMAIN });
      const answers = query.type === recordTypes.A ? [{ name: query.name, type: 'A' as const, address }] : [];
      return writeAnswer(query, { code: 0, answers }, 1);
    });
    t.teardown(() => upstream.stop());
    const ports = { http: await freePort(), https: await freePort() };
    const troupe = await startTroupe(t, {
      runtime: 'docker',
      flags: ['--edge-ports', `${ports.http},${ports.https}`, '--dns-upstream', `127.0.0.1:${upstream.port}`],
      as: { env: { PATH: `${path.dirname(haproxy)}:${process.env['PATH']}` } },
    });
    return new AcmeLab(troupe, ports, programs, records);
  }

  /** Adds public DNS records. Pebble reads them from its /etc/hosts. */
  publish(names: readonly string[], address: string): void {
    writeFileSync(this.#fileOf('public-hosts'), `${address} ${names.join(' ')}\n`);
    for (const name of names) this.records.set(name, address);
  }

  /** Pebble resolves no name from now on, while cert-manager's self-check still passes. */
  hideFromCa(): void {
    writeFileSync(this.#fileOf('public-hosts'), '');
  }

  /** Returns the CA that signs Pebble's certificates. */
  async readRoot(): Promise<string> {
    const { podIP: address } = (await this.troupe.kubectl.get('pod pebble')).status;
    const request = { host: PEBBLE.host, path: '/roots/0', isTls: true };
    return (await requestProxy({ address, http: 0, https: PEBBLE.managementPort }, request)).body;
  }

  /** Returns the output of `troupe addon enable`. */
  async enableCertManager(): Promise<string> {
    const addon = findAddon('cert-manager');
    await Promise.all([this.#startPebble(), this.#buildImages(addon.version)]);
    // The archive is packaged from the release's source, so it has another digest. `enable` keeps both.
    const archive = readFileSync(path.join(this.programs, `cert-manager-${addon.version}.tgz`));
    const digest = `sha256:${createHash('sha256').update(archive).digest('hex')}`;
    const { kubectl, dataDirectory } = this.troupe;
    for (const object of addonObjects({ ...addon, digest }, undefined, { chartContent: archive.toString('base64') }))
      await kubectl.ok('apply --server-side --field-manager troupe-addon -f -', { input: JSON.stringify(object) });
    const server = [
      '--acme-server',
      `https://${PEBBLE.host}:${PEBBLE.port}/dir`,
      '--acme-ca',
      this.#fileOf('pebble.crt'),
    ];
    const flags = [...server, '--acme-email', 'ops@shop.example', '--data', dataDirectory];
    return (await runTroupe(['addon', 'enable', addon.name, ...flags])).stdout;
  }

  #fileOf(name: string): string {
    return path.join(this.troupe.dataDirectory, name);
  }

  /** They have the names of the published images, so nothing is pulled, and they share one layer. */
  async #buildImages(tag: string): Promise<void> {
    const docker = new Docker();
    const files = {
      '/launcher': { content: readFileSync(path.join(this.programs, 'cert-manager')), executable: true },
    };
    const base = await docker.createContainer({
      Image: await buildBusyboxImage(docker, 'troupe/test-acme:1', { files }),
    });
    for (const name of ['controller', 'webhook', 'cainjector', 'acmesolver']) {
      const entrypoint = JSON.stringify(['sh', '-c', `exec -a ${name} /launcher "$@"`, name]);
      await base.commit({
        repo: `quay.io/jetstack/cert-manager-${name}`,
        tag,
        changes: `ENTRYPOINT ${entrypoint}\nUSER 1000`,
      });
    }
    await base.remove();
  }

  async #startPebble(): Promise<void> {
    const tls = certificateFor(PEBBLE.host);
    writeFileSync(this.#fileOf('pebble.crt'), tls.chain);
    this.hideFromCa();
    const metadata = { name: 'pebble' };
    const data = { 'pebble.json': JSON.stringify({ pebble: PEBBLE_SETTINGS }), ...tls };
    const pod = aPod('pebble', {
      image: TEST_IMAGE,
      command: ['/programs/pebble', '-config', '/settings/pebble.json'],
      container: {
        env: Object.entries(PEBBLE_VARIABLES).map(([name, value]) => ({ name, value })),
        readinessProbe: { tcpSocket: { port: PEBBLE.port }, periodSeconds: 2 },
        volumeMounts: [
          { name: 'programs', mountPath: '/programs', readOnly: true },
          { name: 'settings', mountPath: '/settings' },
          { name: 'hosts', mountPath: '/etc/hosts' },
        ],
      },
      pod: {
        dnsPolicy: 'None',
        dnsConfig: { nameservers: ['127.0.0.1'] },
        volumes: [
          { name: 'programs', hostPath: { path: this.programs } },
          { name: 'settings', configMap: metadata },
          { name: 'hosts', hostPath: { path: this.#fileOf('public-hosts') } },
        ],
      },
    });
    const spec = { selector: { app: 'pebble' }, ports: [{ port: PEBBLE.port }] };
    const k = this.troupe.kubectl;
    await k.apply(
      { apiVersion: 'v1', kind: 'ConfigMap', metadata, data },
      { apiVersion: 'v1', kind: 'Service', metadata, spec },
      pod,
    );
    await k.ok('wait --for=condition=Ready pod/pebble --timeout=120s');
  }
}
