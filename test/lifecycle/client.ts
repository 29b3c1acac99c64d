/**
 * A process that continuously creates ConfigMaps and reads those that other clients created. Like kubectl, it opens a
 * new connection for each request.
 */
import { type RawOptions, rawApi } from '../harness/raw-api.js';
import type { RequestRecord, ClientUpdate } from './lifecycle-clients.js';

const [me = '', kubeconfig = '', everyMs = ''] = process.argv.slice(2);
const PATH = '/api/v1/namespaces/default/configmaps';
const ANSWER_MAX_MS = 20_000;
const WAITING_MAX = 200;

const api = rawApi(kubeconfig);
/** Keeps names unique when the client restarts after its machine was powered off. */
const life = Date.now().toString(36);
let told: ClientUpdate = { step: 0 };
let count = 0;
let waiting = 0;
process.on('message', (news: ClientUpdate) => {
  told = news;
});
process.on('disconnect', () => process.exit());
setInterval(() => void write(), Number(everyMs));
setInterval(() => void read(), Number(everyMs));

const nowMs = () => Number(process.hrtime.bigint() / 1_000n) / 1_000;

async function write(): Promise<void> {
  const name = `life-${me}-${life}-${++count}`;
  const labels = { step: String(told.step) };
  const body = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels } });
  await asked('write', name, () => ['POST', PATH, body]);
}

async function read(): Promise<void> {
  if (told.name !== undefined) await asked('read', told.name, () => ['GET', `${PATH}/${told.name}`]);
}

/** A pending request does not block other requests. */
async function asked(
  kind: RequestRecord['kind'],
  name: string,
  what: () => readonly [string, string, string?],
): Promise<void> {
  if (waiting >= WAITING_MAX) return;
  waiting++;
  const [method, path, body] = what();
  const [{ step }, fromMs] = [told, nowMs()];
  const options: RawOptions = { signal: AbortSignal.timeout(ANSWER_MAX_MS) };
  const answer = await api(method, path, body, options).then(
    ({ status, body }) => (status < 500 ? String(status) : `${status} ${String(body?.message).replaceAll(name, '…')}`),
    (error: Error & { code?: string }) => error.code ?? error.message,
  );
  waiting--;
  process.send?.({ kind, by: me, step, name, answer, fromMs, toMs: nowMs() } satisfies RequestRecord);
}
