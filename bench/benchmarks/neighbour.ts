/**
 * Measures one team's gets and creates, alone and beside a team that sends the most expensive inputs of
 * `npm run check -- fields` from many service accounts.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { api } from '../../schemas/limits.js';
import { ApiSession, type Call, createEditor } from '../../test/integration/fields/api-session.js';
import { bodyInputs } from '../../test/integration/fields/body-inputs.js';
import { filled } from '../../test/integration/fields/hostile-values.js';
import { TEAM } from '../../test/integration/fields/writable-fields.js';
import { type Distribution, distributionOf } from '../harness/distribution.js';
import { type Figure, ms } from '../harness/report.js';
import { TroupeServer } from '../harness/troupe-server.js';

const ACCOUNTS = 16;
const PHASE_MS = 10_000;
/** Requests start on a schedule, so that a stall counts for every request that it delays. */
const INTERVAL_MS = 25;
const CORE = `/api/v1/namespaces/${TEAM}`;
const OTHER = '/api/v1/namespaces/other/configmaps';

const container = { name: 'c', image: 'x' };
const many = (isList: boolean, values: number, itemAt: (index: number) => unknown) =>
  filled(isList, Math.floor(0.95 * values), itemAt);
const create = (path: string, rest: object): Call => ({
  method: 'POST',
  path,
  body: Buffer.from(JSON.stringify({ metadata: { generateName: 'x' }, ...rest })),
});
const pod = (spec: object): Call => create(`${CORE}/pods`, { spec: { containers: [container], ...spec } });
const data = many(false, api.longItemsMax, () => 'x');

const floods: Readonly<Record<string, readonly Call[]>> = {
  'the most expensive bodies': bodyInputs
    .filter(({ title }) => title.includes('as many'))
    .flatMap(({ calls }) => calls('x')),
  'small requests for a large object': [
    {
      method: 'PATCH',
      path: `${CORE}/configmaps/x?fieldManager=x&dryRun=All`,
      headers: { 'content-type': 'application/apply-patch+yaml', accept: 'application/yaml' },
      body: { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'x' }, data: { a: 'b' } },
    },
  ],
  'the largest valid objects': [
    create(`${CORE}/configmaps`, { data }),
    pod({ initContainers: many(true, api.podContainersMax, (index) => ({ ...container, name: `c${index}` })) }),
    pod({ tolerations: many(true, api.podLongItemsMax, (index) => ({ key: `x${index}` })) }),
  ],
};

export async function neighbour(say: (text: string) => void): Promise<readonly Figure[]> {
  const troupe = await TroupeServer.start();
  const admin = new ApiSession(troupe.kubeconfig);
  const sessions = [admin];
  const editor = async (namespace: string, name: string) => {
    sessions.push(new ApiSession(troupe.kubeconfig, await createEditor(admin, namespace, name)));
    return sessions.at(-1)!;
  };
  try {
    for (const name of [TEAM, 'other']) await admin.json('POST', '/api/v1/namespaces', { metadata: { name } });
    const metadata = { name: 'x' };
    await admin.json('POST', `${CORE}/pods`, { metadata, spec: { containers: [container] } });
    await admin.json('POST', `${CORE}/configmaps`, { metadata, data });
    await admin.json('POST', OTHER, { metadata });
    const other = await editor('other', 'x');
    const accounts = await Promise.all(Array.from({ length: ACCOUNTS }, (_, index) => editor(TEAM, `x${index}`)));
    const alone = await timeRequests(other, PHASE_MS / 2);
    const figures: Figure[] = [];
    for (const [title, calls] of Object.entries(floods)) {
      say(title);
      const [beside, note] = await Promise.all([timeRequests(other, PHASE_MS), flood(accounts, calls)]);
      for (const [verb, { p50, p99 }] of Object.entries(beside)) {
        const name = `p99 of another team's ${verb} beside ${title}`;
        figures.push({ name, value: ms(p99), limit: ms(alone[verb]!.p99), p50: ms(p50), note });
      }
    }
    return figures;
  } finally {
    for (const session of sessions) session.close();
    await troupe.stop();
  }
}

async function timeRequests(session: ApiSession, forMs: number): Promise<Record<string, Distribution>> {
  const time = async (request: () => Promise<unknown>) => {
    const all = Array.from({ length: forMs / INTERVAL_MS }, async (_, index) => {
      await pause(index * INTERVAL_MS);
      const startedAt = performance.now();
      await request();
      return performance.now() - startedAt;
    });
    return distributionOf(await Promise.all(all));
  };
  const [gets, creates] = await Promise.all([
    time(() => session.json('GET', `${OTHER}/x`)),
    time(() => session.json('POST', OTHER, { metadata: { generateName: 'x' } })),
  ]);
  return { gets, creates };
}

/** Returns a summary of the responses. */
async function flood(accounts: readonly ApiSession[], calls: readonly Call[]): Promise<string> {
  const endAt = performance.now() + PHASE_MS;
  const statuses: number[] = [];
  const send = async (account: ApiSession, first: number) => {
    for (let next = first; performance.now() < endAt; next++)
      statuses.push((await account.send(calls[next % calls.length]!)).status);
  };
  await Promise.all(accounts.map(send));
  const counts = Array.from(Map.groupBy(statuses, Number), ([status, { length }]) => `${length} × ${status}`);
  return `the flood got ${counts.join(', ')}`;
}
