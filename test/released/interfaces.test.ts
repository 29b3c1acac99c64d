import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { whyNoCluster } from '../harness/cluster/cluster-processes.js';
import { NatsServer } from '../harness/cluster/nats-server.js';
import { rawApi } from '../harness/cluster/raw-api.js';
import { RedisServer } from '../harness/cluster/redis-server.js';
import { runTroupe, startTroupe } from '../harness/cluster/troupe-process.js';
import {
  apiLines,
  commandFacts,
  commandLines,
  environmentVariables,
  fieldsOf,
  type Promises,
  shownInManual,
} from './promises.js';
import { directoryOf, LAST_RELEASE, releases } from '../harness/releases/release.js';
import { sdkExports } from './sdk-exports.js';

/** If set, records the current interfaces in that release's directory. Use it on the commit that is being released. */
const recorded = process.env['TROUPE_RECORD_RELEASE'];
const why = whyNoCluster();
const title =
  "the commands, flags, variables, API paths, printed JSON and SDK exports of the last release's manual remain";
const promisesFile = (release: string): string => path.join(directoryOf(release), 'promises.json');

if (why) test.skip(`${title} (skipped: ${why})`, () => {});
else
  test(title, async (t) => {
    const today = await promisesOfToday(t);
    if (recorded) {
      const documented: Promises = { ...today, environment: shownInManual(today.environment) };
      writeFileSync(promisesFile(recorded), `${JSON.stringify(documented, null, 1)}\n`);
    }
    const release = releases.find((name) => LAST_RELEASE.startsWith(name))!;
    const promised = JSON.parse(readFileSync(promisesFile(release), 'utf8')) as Promises;
    for (const [what, lines] of Object.entries(promised) as [keyof Promises, string[]][]) {
      t.true(lines.length > 0, what);
      const factsOf = (all: readonly string[]) => (what === 'commands' ? all.flatMap(commandFacts) : all);
      const kept = new Set(factsOf(today[what]));
      t.deepEqual(
        factsOf(lines).filter((fact) => !kept.has(fact)),
        [],
        `${what} of ${release} that are gone`,
      );
    }
  });

async function promisesOfToday(t: ExecutionContext): Promise<Promises> {
  const [nats, redis] = await Promise.all([NatsServer.start(), RedisServer.start()]);
  t.teardown(() => Promise.all([nats.remove(), redis.end()]).then(() => {}));
  const servers = ['--bus', nats.url, '--store', redis.url, '--allow-chaos'];
  const troupe = await startTroupe(t, { flags: servers });
  const api = rawApi(troupe.kubeconfig);
  const sorted = (lines: readonly string[]) => [...new Set(lines)].sort();
  return {
    commands: sorted(await commandLines()),
    environment: sorted(environmentVariables()),
    api: sorted(await apiLines(api)),
    printedJson: sorted(await printedJson(api, troupe, nats.url)),
    sdk: sorted(await sdkExports()),
  };
}

const pod = {
  metadata: { name: 'web' },
  spec: { containers: [{ name: 'web', image: 'troupe.local/web:1' }] },
};

const plan = `for: 2s
calm: 1s
load: {writesPerSecond: 5}
steps: [{after: 500ms, do: 'kill actor node-link/*'}]
`;

async function printedJson(
  api: ReturnType<typeof rawApi>,
  troupe: { readonly dataDirectory: string; readonly kubeconfig: string },
  bus: string,
): Promise<string[]> {
  const created = await api('POST', '/api/v1/namespaces/default/pods', JSON.stringify(pod));
  if (created.status !== 201) throw new Error(created.body.message);
  const isPlaced = async () => (await api('GET', '/api/v1/namespaces/default/pods/web')).body.spec.nodeName;
  while (!(await isPlaced())) await pause(100);
  const planFile = path.join(troupe.dataDirectory, 'plan.yaml');
  writeFileSync(planFile, plan);
  const { kubeconfig } = troupe;
  const commands: Readonly<Record<string, readonly string[]>> = {
    actors: ['actors', '--bus', bus],
    'actors show': ['actors', 'show', 'pods/default/web', '--bus', bus],
    'explain-placement': ['explain-placement', 'web', '--kubeconfig', kubeconfig],
    'chaos run': ['chaos', 'run', '--plan', planFile, '--bus', bus, '--kubeconfig', kubeconfig],
  };
  const lines: string[] = [];
  for (const [name, command] of Object.entries(commands)) {
    const { stdout } = await runTroupe([...command, '-o', 'json']);
    lines.push(...fieldsOf(name, JSON.parse(stdout)));
  }
  return lines;
}
