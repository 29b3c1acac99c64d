/**
 * A real PostgreSQL in a stack keeps every committed row. `npm run npm run check -- stack-upgrade` adds stacks that a
 * release has deployed: TROUPE_TEST_RELEASE is its commit, or its built checkout.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import Docker from 'dockerode';
import { until } from '../../harness/deadlines.js';
import { makeServerImages, whyNoServers } from '../../harness/fixtures/server-images.js';
import { buildOf } from '../../harness/checkout.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { StackCli } from '../../harness/cluster/stack-cli.js';
import { runTroupe, startTroupe, type TroupeProcess } from '../../harness/cluster/troupe-process.js';
import { LAST_RELEASE } from '../../harness/releases/release.js';
import { buildStackImage } from '../../harness/fixtures/stack-images.js';

const why = (await findSkipReason({ runtime: 'docker' })) ?? whyNoServers();
const release = process.env['TROUPE_TEST_RELEASE'];
/** The last release whose nodes cannot move an image's VOLUME into a claim. */
const WITHOUT_IMAGE_CLAIMS = '25f69c8';
const ROWS_PER_STEP = 1_000;

function check(title: string, reason: string | undefined, body: (t: ExecutionContext) => Promise<void>): void {
  if (reason) return test.skip(`${title} (skipped: ${reason})`, body);
  test.serial(title, async (t) => {
    await makeServerImages(new Docker());
    await buildStackImage(new Docker(), 'postgres');
    await body(t);
  });
}

/** A project whose database has its files in the image's VOLUME, unless `volumes` mounts something there. */
function aDatabase(t: ExecutionContext, troupe: TroupeProcess, name: string, volumes: readonly string[]) {
  const directory = path.join(troupe.dataDirectory, 'projects', name);
  const [stack, k] = [new StackCli(troupe.kubeconfig, directory), troupe.kubectl.in(name)];
  const setVariable = (VERSION: string) => {
    const environment = { POSTGRES_PASSWORD: 'secret', POSTGRES_DB: 'shop', VERSION };
    const healthcheck = { test: 'pg_isready -h 127.0.0.1', interval: '1s', retries: 120 };
    const db = { image: 'troupe/stack-postgres:1', restart: 'always', environment, healthcheck, volumes };
    writeFileSync(path.join(directory, 'compose.yaml'), JSON.stringify({ services: { db }, volumes: { data: {} } }));
  };
  mkdirSync(directory, { recursive: true });
  setVariable('1');
  const steps = {
    async changeVariable() {
      setVariable('2');
      t.regex((await stack.ok('up')).stdout, /^db +updated/m);
    },
    async deletePod() {
      await k.ok('delete pods --all');
      await until(
        () => k.ok('get pods'),
        (pods) => pods.includes('1/1'),
        60_000,
      );
    },
    async upService() {
      t.regex((await stack.ok('up db')).stdout, new RegExp(`^Deployed db of stack ${name} `, 'm'));
      t.regex(await k.fails('get namespace db'), /NotFound/);
    },
    async deleteClaimsAndUndelete() {
      const claims = (await k.ok('get pvc -o jsonpath={.items[*].metadata.name}')).split(' ');
      const volume = (...args: string[]) => runTroupe(['volume', ...args], { env: { KUBECONFIG: troupe.kubeconfig } });
      await k.ok('scale deployment db --replicas 0');
      await k.ok('delete pvc --all');
      await until(
        () => volume('list', '--deleted', '-n', name),
        ({ stdout }) => claims.every((claim) => stdout.includes(claim)),
      );
      for (const claim of claims) await volume('undelete', `${name}/${claim}`);
      await stack.ok('up');
    },
    async removeAndDeploy() {
      t.regex((await stack.ok(`rm ${name}`)).stdout, /^Kept volumes: /m);
      await stack.ok('up');
    },
  };
  let rows = 0;
  const commitRows = async (after: string) => {
    const sql = `create table if not exists orders (id int);
      insert into orders select generate_series(1, ${ROWS_PER_STEP}); select count(*) from orders`;
    const count = await k.ok(['exec', 'deployment/db', '--', 'psql', '-Atqc', sql, 'shop']);
    rows += ROWS_PER_STEP;
    t.is(Number(count), rows, `${name} after ${after}`);
  };
  const survive = async (...names: (keyof typeof steps)[]) => {
    for (const step of names) {
      await steps[step]();
      await commitRows(step);
    }
  };
  return { directory, stack, commitRows, survive };
}

check('PostgreSQL keeps every committed row through the everyday commands', why, async (t) => {
  const shop = aDatabase(t, await startTroupe(t, { runtime: 'docker' }), 'shop', ['data:/var/lib/postgresql']);
  await shop.stack.ok('up');
  await shop.commitRows('the first deployment');
  await shop.survive('changeVariable', 'deletePod', 'upService', 'removeAndDeploy', 'deleteClaimsAndUndelete');
});

async function survivesUpgrade(t: ExecutionContext, from: string): Promise<void> {
  const program = [path.join(buildOf(from, t.log), 'build', 'bundle', 'main.js')];
  const old = await startTroupe(t, { runtime: 'docker', as: { program } });
  const bare = aDatabase(t, old, 'bare', []);
  const parent = aDatabase(t, old, 'parent', ['data:/var/lib/postgresql']);
  const named = aDatabase(t, old, 'named', ['data:/var/lib/postgresql/data']);
  for (const { directory, commitRows } of [bare, parent, named]) {
    await runTroupe(['stack', 'up', '-f', path.join(directory, 'compose.yaml')], {
      program,
      env: { KUBECONFIG: old.kubeconfig },
    });
    await commitRows('the first deployment');
  }
  if (from === WITHOUT_IMAGE_CLAIMS)
    for (const line of ['up --force-recreate', 'rm bare'])
      t.regex(await bare.stack.fails(line), /upgrade the node first/);
  await old.stop();
  await startTroupe(t, { runtime: 'docker', data: old.dataDirectory });
  t.regex((await named.stack.ok('up')).stdout, /^db +unchanged/m);
  await bare.survive('upService', 'deletePod', 'removeAndDeploy', 'changeVariable');
  await parent.survive('changeVariable', 'deletePod', 'upService', 'removeAndDeploy', 'deleteClaimsAndUndelete');
  await named.survive('deletePod', 'changeVariable', 'upService', 'removeAndDeploy', 'deleteClaimsAndUndelete');
}

for (const from of new Set([WITHOUT_IMAGE_CLAIMS, release ?? LAST_RELEASE]))
  check(
    `so does one that ${from} deployed, whichever command comes first`,
    why ?? (release ? undefined : 'run npm run check -- stack-upgrade'),
    (t) => survivesUpgrade(t, from),
  );
