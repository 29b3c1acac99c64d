/** The real OpenTelemetry Collector. It decodes Troupe's protobuf and passes it on as JSON, which the test reads. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { waitFor } from '../../../harness/deadlines.js';
import { freePort } from '../../../harness/cluster/nats-server.js';
import type { ReceivedSpan } from '../../../harness/servers/otlp-receiver.js';

interface Attributed {
  readonly attributes?: readonly { readonly key: string; readonly value: Readonly<Record<string, string>> }[];
}

interface Export {
  readonly resourceLogs?: readonly {
    readonly resource: Attributed;
    readonly scopeLogs: readonly {
      readonly logRecords: readonly (Attributed & {
        readonly timeUnixNano: string;
        readonly body: { stringValue?: string };
      })[];
    }[];
  }[];
  readonly resourceSpans?: readonly {
    readonly resource: Attributed;
    readonly scopeSpans: readonly {
      readonly spans: readonly (Attributed & {
        name: string;
        traceId: string;
        spanId: string;
        parentSpanId?: string;
      })[];
    }[];
  }[];
}

export interface ReceivedLog {
  readonly text: string;
  readonly timeMs: number;
  readonly resource: Readonly<Record<string, unknown>>;
  readonly attributes: Readonly<Record<string, unknown>>;
}

const attributesOf = ({ attributes = [] }: Attributed) =>
  Object.fromEntries(attributes.map(({ key, value }) => [key, Object.values(value)[0]]));

export class Collector {
  readonly logs: ReceivedLog[] = [];
  readonly spans: ReceivedSpan[] = [];
  url = '';
  readonly #directory = mkdtempSync(path.join(tmpdir(), 'troupe-collector-'));
  readonly #config = path.join(this.#directory, 'config.yaml');
  readonly #backend = createServer((request, response) => {
    const handle = (body: unknown) => {
      this.#add(body as Export);
      response.end();
    };
    json(request).then(handle, () => undefined);
  });
  #child: ChildProcess | undefined;

  private constructor(private readonly program: string) {}

  static async start(program: string): Promise<Collector> {
    const collector = new Collector(program);
    await once(collector.#backend.listen(0, '127.0.0.1'), 'listening');
    const endpoint = `127.0.0.1:${await freePort()}`;
    collector.url = `http://${endpoint}`;
    const pipeline = { receivers: ['otlp'], exporters: ['otlphttp'] };
    const backend = `http://127.0.0.1:${(collector.#backend.address() as AddressInfo).port}`;
    const config = {
      receivers: { otlp: { protocols: { http: { endpoint } } } },
      // Without a queue, the Collector acknowledges only what it has passed on, so killing it loses nothing.
      exporters: {
        otlphttp: { endpoint: backend, encoding: 'json', compression: 'none', sending_queue: { enabled: false } },
      },
      service: { telemetry: { metrics: { level: 'none' } }, pipelines: { logs: pipeline, traces: pipeline } },
    };
    writeFileSync(collector.#config, JSON.stringify(config));
    process.once('exit', () => collector.#child?.kill('SIGKILL'));
    await collector.resume().catch(async (error: unknown) => {
      await collector.stop();
      throw error;
    });
    return collector;
  }

  async resume(): Promise<void> {
    const child = (this.#child = spawn(this.program, ['--config', this.#config]));
    let output = '';
    child.stderr.on('data', (chunk) => (output += chunk));
    await waitFor(() => output.includes('Everything is ready') || child.exitCode !== null);
    if (child.exitCode !== null) throw new Error(`the Collector exited: ${output}`);
  }

  async kill(): Promise<void> {
    if (this.#child?.kill('SIGKILL')) await once(this.#child, 'exit');
  }

  async stop(): Promise<void> {
    await this.kill();
    this.#backend.close().closeAllConnections();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #add({ resourceLogs = [], resourceSpans = [] }: Export): void {
    for (const one of resourceLogs) {
      const resource = attributesOf(one.resource);
      for (const record of one.scopeLogs.flatMap(({ logRecords }) => logRecords))
        this.logs.push({
          text: record.body.stringValue ?? '',
          timeMs: Number(record.timeUnixNano) / 1e6,
          resource,
          attributes: attributesOf(record),
        });
    }
    for (const { resource, scopeSpans } of resourceSpans)
      for (const span of scopeSpans.flatMap(({ spans }) => spans)) {
        const { name, traceId, spanId, parentSpanId: parentId = '' } = span;
        const service = String(attributesOf(resource)['service.name']);
        this.spans.push({ service, name, traceId, spanId, parentId, attributes: attributesOf(span) });
      }
  }
}
