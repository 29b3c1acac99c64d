/** A real OpenSearch server on a free port. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePort } from '../../../harness/cluster/nats-server.js';
import { until } from '../../../harness/deadlines.js';

/** OpenSearch does not run as root, so this user must be able to read the build directory. */
const NOBODY = 65_534;
const PAGE = 10_000;
const JVM_OPTIONS = ['-Xms768m', '-Xmx768m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];

export interface Hit {
  readonly _id: string;
  readonly _source: { readonly message: string } & Record<string, unknown>;
}

export class OpenSearch {
  private constructor(
    readonly url: string,
    private readonly child: ChildProcess,
    private readonly directory: string,
  ) {}

  static async start(link: string): Promise<OpenSearch> {
    const prefix = realpathSync(link);
    const home = path.join(prefix, 'libexec', 'opensearch');
    const directory = mkdtempSync(path.join(tmpdir(), 'troupe-opensearch-'));
    const [config, port] = [path.join(directory, 'config'), await freePort()];
    mkdirSync(config);
    mkdirSync(path.join(home, 'plugins'), { recursive: true }); // The package omits it, because it is empty.
    cpSync(path.join(home, 'config', 'log4j2.properties'), path.join(config, 'log4j2.properties'));
    const agent = [
      `-javaagent:${home}/agent/opensearch-agent.jar`,
      `-Djava.io.tmpdir=${directory}`,
      '--add-opens=java.base/java.nio=ALL-UNNAMED',
    ];
    writeFileSync(path.join(config, 'jvm.options'), [...JVM_OPTIONS, ...agent].join('\n'));
    const settings = {
      'discovery.type': 'single-node',
      'network.host': '127.0.0.1',
      'http.port': port,
      'transport.port': await freePort(),
      'path.data': path.join(directory, 'data'),
      'path.logs': path.join(directory, 'logs'),
      'cluster.routing.allocation.disk.threshold_enabled': false,
    };
    writeFileSync(path.join(config, 'opensearch.yml'), JSON.stringify(settings));
    for (const one of [directory, config]) chmodSync(one, 0o777);
    const env = {
      PATH: process.env['PATH'],
      OPENSEARCH_JAVA_HOME: path.join(prefix, 'lib', 'jvm'),
      OPENSEARCH_PATH_CONF: config,
      OPENSEARCH_TMPDIR: directory,
    };
    const user = process.getuid?.() === 0 && { uid: NOBODY, gid: NOBODY };
    const child = spawn(path.join(home, 'bin', 'opensearch'), [], { env, cwd: directory, ...user });
    process.once('exit', () => child.kill('SIGKILL'));
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => (output = (output + chunk).slice(-4_000)));
    const server = new OpenSearch(`http://127.0.0.1:${port}`, child, directory);
    const isUp = async () => {
      if (child.exitCode !== null) throw new Error(`OpenSearch exited: ${output}`);
      return server.request('GET', '/_cluster/health').then(
        () => true,
        () => false,
      );
    };
    await until(isUp, Boolean, 180_000);
    return server;
  }

  /** Rejects unless the status is 200. */
  async request<T>(method: string, target: string, body?: object): Promise<T> {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(this.url + target, { method, headers, ...(body && { body: JSON.stringify(body) }) });
    if (!response.ok) throw new Error(`${method} ${target}: ${response.status} ${await response.text()}`);
    return (await response.json()) as T;
  }

  async count(index: string, query: object): Promise<number> {
    await this.request('POST', `/${index}*/_refresh`);
    return (await this.request<{ count: number }>('POST', `/${index}*/_count`, { query })).count;
  }

  /** Returns all matching documents. */
  async search(index: string, query: object, fields: true | readonly string[] = true): Promise<Hit[]> {
    type Page = { readonly _scroll_id?: string; readonly hits: { readonly hits: Hit[] } };
    await this.request('POST', `/${index}*/_refresh`);
    let page = await this.request<Page>('POST', `/${index}*/_search?scroll=1m`, {
      query,
      size: PAGE,
      sort: '_doc',
      _source: fields,
    });
    const hits = [...page.hits.hits];
    while (page.hits.hits.length === PAGE) {
      page = await this.request<Page>('POST', '/_search/scroll', { scroll: '1m', scroll_id: page._scroll_id });
      hits.push(...page.hits.hits);
    }
    if (page._scroll_id) await this.request('DELETE', '/_search/scroll', { scroll_id: page._scroll_id });
    return hits;
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.child.kill(signal);
  }

  async stop(): Promise<void> {
    if (this.child.kill('SIGKILL')) await once(this.child, 'exit');
    rmSync(this.directory, { recursive: true, force: true });
  }
}
