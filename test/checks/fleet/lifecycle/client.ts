/** A process that continuously creates ConfigMaps and reads those that other clients created. */
import type { RequestRecord, ClientUpdate } from './lifecycle-clients.js';
import { createTransport, type TransportName } from './transports.js';

const [me = '', kubeconfig = '', everyMs = '', transport = ''] = process.argv.slice(2);
const PATH = '/api/v1/namespaces/default/configmaps';
const ANSWER_MAX_MS = 20_000;
const WAITING_MAX = 200;

const send = createTransport(transport as TransportName, kubeconfig);
/** Keeps names unique when the client restarts after its machine was powered off. */
const life = Date.now().toString(36);
let update: ClientUpdate = { step: 0 };
let count = 0;
const waiting = new Set<Promise<string>>();
process.on('message', (news: ClientUpdate | 'settle') => {
  if (news === 'settle') void Promise.all(waiting).then(() => setImmediate(() => process.send?.('settled')));
  else update = news;
});
process.on('disconnect', () => process.exit());
setInterval(() => void write(), Number(everyMs));
setInterval(() => void read(), Number(everyMs));

const nowMs = () => Number(process.hrtime.bigint() / 1_000n) / 1_000;

const messageIn = (status: string): string => /"message":"(.*?)","/.exec(status)?.[1] ?? status;

async function write(): Promise<void> {
  const name = `life-${me}-${life}-${++count}`;
  const labels = { step: String(update.step) };
  const body = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels } });
  await asked('write', name, () => ['POST', PATH, body]);
}

async function read(): Promise<void> {
  if (update.name !== undefined) await asked('read', update.name, () => ['GET', `${PATH}/${update.name}`]);
}

/** A pending request does not block other requests. */
async function asked(
  kind: RequestRecord['kind'],
  name: string,
  what: () => readonly [string, string, string?],
): Promise<void> {
  if (waiting.size >= WAITING_MAX) return;
  const [method, path, body] = what();
  const [{ step }, fromMs] = [update, nowMs()];
  const pending = send({ method, path, body, signal: AbortSignal.timeout(ANSWER_MAX_MS) }).then(
    ({ status, body }) => (status < 500 ? String(status) : `${status} ${messageIn(body).replaceAll(name, '…')}`),
    (error: Error & { code?: string }) => error.code ?? error.message,
  );
  waiting.add(pending);
  const answer = await pending;
  waiting.delete(pending);
  process.send?.({ kind, by: me, step, name, answer, fromMs, toMs: nowMs() } satisfies RequestRecord);
}
