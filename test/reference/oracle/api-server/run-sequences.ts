/** Sends sequences to one server, and collects its answers. */
import { webhookServer } from '../../../harness/servers/webhook-server.js';
import { type Answer, answerOf, WRITTEN_IN_BACKGROUND } from './answer.js';
import { type ApiClient, type Json, MERGE_PATCH, repeatUntil, type Response, setUp } from './api-client.js';
import { applyEdit } from './edits.js';
import { collectionPath, type Sequence, type Step } from './sequence.js';
import { convertWidget, storeWidgetsAs } from './widgets.js';

interface Server {
  readonly api: ApiClient;
  /** Returns the `clientConfig` of the check's own webhook server. */
  readonly webhookAt: (path: string) => object;
}

const KINDS_AT_ONCE = 4;
/** Objects of these kinds change the answers for other kinds, so their sequences run when no other does. */
const RUN_ALONE = ['PriorityClass', 'ServiceCIDR', 'FlowSchema', 'PriorityLevelConfiguration'];
const CONFLICT_RETRIES = 5;

async function send(server: Server, sequence: Sequence, step: Step, retries = CONFLICT_RETRIES): Promise<Response> {
  const { method, apiVersion, subresource, query = '', edits } = step;
  if (method === 'STORE') {
    await storeWidgetsAs(server.api, apiVersion.split('/')[1]!, server.webhookAt('/convert'));
    return { status: 200, body: {}, warnings: [] };
  }
  const collection = collectionPath(sequence, apiVersion);
  const path = method === 'POST' ? collection : `${collection}/${encodeURIComponent(sequence.name)}`;
  const current = edits && (await server.api('GET', path));
  if (current && current.status !== 200) return current;
  const body = current ? edits.reduce(applyEdit, current.body) : step.body;
  const response = await server.api(
    method,
    `${path}${subresource ? `/${subresource}` : ''}?${query}`,
    body,
    step.contentType,
  );
  const isOvertaken = current && response.status === 409 && WRITTEN_IN_BACKGROUND.includes(sequence.kind);
  return isOvertaken && retries > 0 ? send(server, sequence, step, retries - 1) : response;
}

async function remove({ api }: Server, sequence: Sequence): Promise<void> {
  const path = `${collectionPath(sequence, sequence.steps[0]!.apiVersion)}/${sequence.name}`;
  const { status } = await api('DELETE', path, { gracePeriodSeconds: 0, propagationPolicy: 'Background' });
  if (status !== 404) await api('PATCH', path, { metadata: { finalizers: null } }, MERGE_PATCH);
}

async function runSequence(server: Server, sequence: Sequence): Promise<Answer[]> {
  const answers: Answer[] = [];
  let version: string | undefined;
  for (const step of sequence.steps) {
    const response = await send(server, sequence, step);
    answers.push(answerOf(response, version));
    version = response.body.metadata?.resourceVersion || version;
  }
  if (!sequence.isKept && sequence.name) await remove(server, sequence);
  return answers;
}

/** Registers a mutating and a validating webhook that allow every write unchanged. */
async function addWebhooks({ api, webhookAt }: Server, called: readonly string[]): Promise<void> {
  for (const type of ['Mutating', 'Validating']) {
    const rule = {
      operations: ['CREATE', 'UPDATE', 'DELETE'],
      apiGroups: ['*'],
      apiVersions: ['*'],
      resources: ['*/*'],
    };
    const webhook = {
      name: 'idle.example.test',
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
      timeoutSeconds: 30,
    };
    await setUp(api, `/apis/admissionregistration.k8s.io/v1/${type.toLowerCase()}webhookconfigurations/idle`, {
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: `${type}WebhookConfiguration`,
      metadata: { name: 'idle' },
      webhooks: [{ ...webhook, rules: [rule], clientConfig: webhookAt(`/${type}`) }],
    });
    await repeatUntil(
      () => api('POST', '/api/v1/namespaces/default/configmaps?dryRun=All', { metadata: { name: 'probe' } }),
      () => called.some((url) => url.startsWith(`/${type}`)),
    );
  }
}

function convert(response: { end(body: string): void }, { request, ...review }: Json): void {
  const convertedObjects = request.objects.map((object: Json) => convertWidget(object, request.desiredAPIVersion));
  const result = { status: 'Success' };
  response.end(JSON.stringify({ ...review, response: { uid: request.uid, convertedObjects, result } }));
}

/** Runs the sequences of each kind in order, and several kinds at once. */
async function runByKind(sequences: readonly Sequence[], run: (sequence: Sequence) => Promise<void>): Promise<void> {
  const isAlone = ({ kind }: Sequence) => RUN_ALONE.includes(kind);
  const queue = Map.groupBy(
    sequences.filter((sequence) => !isAlone(sequence)),
    ({ kind }) => kind,
  ).values();
  const work = async () => {
    for (const ofKind of queue) for (const sequence of ofKind) await run(sequence);
  };
  await Promise.all(Array.from({ length: KINDS_AT_ONCE }, work));
  for (const sequence of sequences.filter(isAlone)) await run(sequence);
}

/** Call it once for a server, because the webhooks stay registered. `teardown` is given the function that stops them. */
export async function runSequences(
  api: ApiClient,
  sequences: readonly Sequence[],
  owner: { teardown(stop: () => void): void },
  onProgress: (done: number) => void = () => {},
): Promise<Map<Sequence, Answer[]>> {
  const { port, caBundle, called, asked } = await webhookServer(owner, { '/convert': convert });
  const server = { api, webhookAt: (path: string) => ({ url: `https://127.0.0.1:${port}${path}`, caBundle }) };
  for (const name of new Set(sequences.flatMap(({ namespace }) => namespace ?? [])))
    await setUp(api, `/api/v1/namespaces/${name}`, { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
  const answers = new Map<Sequence, Answer[]>();
  const run = async (sequence: Sequence) => {
    answers.set(sequence, await runSequence(server, sequence));
    asked.length = 0;
    onProgress(answers.size);
  };
  await runByKind(
    sequences.filter(({ hasWebhook }) => !hasWebhook),
    run,
  );
  await addWebhooks(server, called);
  await runByKind(
    sequences.filter(({ hasWebhook }) => hasWebhook),
    run,
  );
  return answers;
}
