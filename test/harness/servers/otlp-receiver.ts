/** A minimal OTLP/HTTP receiver for traces. `npm run check -- log-sinks` also uses the real Collector. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { bytes, decode, list, message, text } from '../../../runtime/grpc/protobuf.js';

export interface ReceivedSpan {
  readonly service: string;
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentId: string;
  readonly attributes: Readonly<Record<string, unknown>>;
}

const keyValues = list(message({ key: [1, text], value: [2, message({ text: [1, text] })] }));
const span = message({
  traceId: [1, bytes],
  spanId: [2, bytes],
  parentId: [4, bytes],
  name: [5, text],
  attributes: [9, keyValues],
});
const resourceSpans = message({
  resource: [1, message({ attributes: [1, keyValues] })],
  scopes: [2, list(message({ spans: [2, list(span)] }))],
});

function decodeSpans(body: Buffer): ReceivedSpan[] {
  const { all = [] } = decode({ all: [1, list(resourceSpans)] }, body);
  return all.flatMap(({ resource, scopes = [] }) =>
    scopes
      .flatMap(({ spans = [] }) => spans)
      .map(({ traceId, spanId, parentId, name = '', attributes = [] }) => ({
        service: resource?.attributes?.find(({ key }) => key === 'service.name')?.value?.text ?? '',
        name,
        traceId: traceId?.toString('hex') ?? '',
        spanId: spanId?.toString('hex') ?? '',
        parentId: parentId?.toString('hex') ?? '',
        attributes: Object.fromEntries(attributes.map(({ key = '', value }) => [key, value?.text])),
      })),
  );
}

export async function startOtlpReceiver(): Promise<{ url: string; spans: ReceivedSpan[]; close: () => void }> {
  const spans: ReceivedSpan[] = [];
  const server = createServer((request, response) => {
    buffer(request).then(
      (body) => {
        spans.push(...decodeSpans(body));
        response.end();
      },
      () => undefined,
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = () => server.close().closeAllConnections();
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, spans, close };
}

/** Returns the path from the root to each `start container` span whose ancestors have all arrived. */
export function pathsToContainers(spans: readonly ReceivedSpan[]): ReceivedSpan[][] {
  const byId = new Map(spans.map((one) => [`${one.traceId}/${one.spanId}`, one]));
  const pathTo = (last: ReceivedSpan | undefined): ReceivedSpan[] | undefined => {
    if (!last || last.parentId === '') return last && [last];
    const path = pathTo(byId.get(`${last.traceId}/${last.parentId}`));
    return path && [...path, last];
  };
  return spans
    .flatMap((one) => (one.name === 'start container' ? [pathTo(one) ?? []] : []))
    .filter(({ length }) => length > 0);
}

/** The spans between `kubectl apply` of a new Deployment and one of its containers, in order. */
export const stepsOfApply = [
  'POST deployments',
  'deployments.apps create',
  'deployment-controller reconcile',
  'replicasets.apps create',
  'replicaset-controller reconcile',
  'pods create',
  'auctioneer award',
  'bidder award',
  'pods bind',
  'node-link send',
  'start pod',
  'start container',
];
