/** Extensions in real containers, deployed from the packed package. `npm run check -- sdk` runs this. */
import test, { type ExecutionContext } from 'ava';
import Docker from 'dockerode';
import { buildBusyboxImage } from '../../../../node-agent/containers/docker/local-image.js';
import { until } from '../../../harness/deadlines.js';
import { scriptOf } from '../../../harness/manual.js';
import { removeTroupe, startTroupe, type TroupeProcess } from '../../../harness/cluster/troupe-process.js';
import { exampleText, installedProject, Project, TUTORIAL } from '../../../harness/fixtures/sdk-project.js';

/** Stands in for the tutorial's image, because no registry is reachable. */
const IMAGE = 'nginx:1.29';
const OWN = '-n troupe-extensions';
const NEEDS_TOKEN = "if (process.env.KUBERNETES_SERVICE_HOST && !process.env.TOKEN) throw new Error('no TOKEN');";
let troupe: TroupeProcess;

function check(title: string, body: (t: ExecutionContext, project: Project) => Promise<void>): void {
  if (installedProject) test.serial(title, (t) => body(t, new Project(t, troupe.kubeconfig)));
  else test.skip(`${title} (skipped: it takes minutes; run npm run check -- sdk)`, () => {});
}

if (installedProject) {
  test.before(async () => {
    await buildBusyboxImage(new Docker(), IMAGE, { changes: ['CMD ["sh", "-c", "trap exit TERM; httpd -f & wait"]'] });
    troupe = await startTroupe(undefined, { runtime: 'docker' });
  });
  test.after.always(() => removeTroupe(troupe));
}

const deploy = (project: Project, name: string, text = exampleText(name), flags = '') =>
  project.ok(`troupe extension deploy '${project.write(`${name}.ts`, text)}' --yes ${flags}`);
const untilPrinted = (line: string, pattern: RegExp) =>
  until(
    () => troupe.kubectl.run(line),
    ({ stdout, stderr }) => pattern.test(stdout + stderr),
    150_000, // The startup probe allows two minutes.
  );
const createUnowned = `create deployment unowned --image=${IMAGE} --dry-run=server`;

check(
  "the tutorial's operator is deployed after its permissions are shown, and serves a Preview",
  async (t, project) => {
    await project.ok(scriptOf(TUTORIAL, 'Write an operator'));
    t.regex(await project.fails('troupe extension deploy preview.ts'), /nothing was changed.*pass --yes/);
    t.regex(await troupe.kubectl.fails('get namespace troupe-extensions'), /NotFound/);
    t.regex(
      await project.ok(scriptOf(TUTORIAL, 'Deploy it')),
      /^ +deployments\.apps +\(all\) +get, list, watch, create/m,
    );
    await project.until(scriptOf(TUTORIAL, 'Create a Preview'), /^shop +true /m);
    const account = '--as system:serviceaccount:troupe-extensions:preview';
    for (const action of ['get secrets -A', `update leases/other ${OWN}`, 'create clusterrolebindings'])
      t.is((await troupe.kubectl.run(`auth can-i ${action} ${account}`)).stdout, 'no\n');
  },
);

check('an update with several files replaces the code, and a broken update is undone', async (t, project) => {
  project.write('lib/scheme.ts', "export enum Scheme { Secure = 'https' }");
  const text = `import { Scheme } from './lib/scheme.js';\n${exampleText('preview').replace('`http:', '`${Scheme.Secure}:')}`;
  await deploy(project, 'preview', text, '--memory 300Mi');
  await untilPrinted('get preview shop', /https:\/\/shop/);
  const state = async () => ({
    parts: await troupe.kubectl.ok(`get configmaps ${OWN} -l troupe.dev/extension=preview -o name`),
    rules: await troupe.kubectl.ok('get clusterrole troupe-extension-preview -o jsonpath={.rules}'),
    template: (await troupe.kubectl.get(`deployment preview ${OWN}`)).spec.template,
  });
  const before = await state();
  t.regex(before.parts, /^\S+\n$/);
  const broken = `${text.replace('deletes: true,', '')}\n${NEEDS_TOKEN}`;
  await t.throwsAsync(deploy(project, 'preview', broken), { message: /does not start: .*no TOKEN/ });
  t.deepEqual(await state(), before);
  await untilPrinted(`get pods ${OWN} --no-headers`, /^preview-\S+ +1\/1 +Running +0 .*\n$/);
  const lossy = exampleText('preview').replace(/^ +port: s\..*\n/m, '');
  await t.throwsAsync(deploy(project, 'preview', lossy), { message: /would lose the field spec\.port: .*--force/ });
  await deploy(project, 'preview');
  t.is((await state()).template.spec.containers[0].resources.limits.memory, '300Mi');
});

check('the scoring example starts once it has its Secret, and the scheduler counts its points', async (t, project) => {
  await troupe.kubectl.ok('label nodes --all topology.kubernetes.io/zone=north');
  await troupe.kubectl.ok('create configmap power-prices --from-literal=north=10');
  const text = `${exampleText('cheap-power')}\n${NEEDS_TOKEN}`;
  await t.throwsAsync(deploy(project, 'cheap-power', text), { message: /no TOKEN/ });
  await troupe.kubectl.ok(`create secret generic cheap-power ${OWN} --from-literal=TOKEN=a`);
  await deploy(project, 'cheap-power', text);
  await untilPrinted('get scoringpolicy cheap-power -o jsonpath={.status.nodes}', /:90}/);
  await troupe.kubectl.ok(`run batch --image=${IMAGE} --labels=class=batch`);
  await project.until('troupe explain-placement batch', /ScoringPolicy\/cheap-power×2/);
  const raise = `patch scoringpolicy cheap-power --type=merge -p {"spec":{"weight":10}}`;
  t.regex(await troupe.kubectl.fails(`${raise} --as system:serviceaccount:troupe-extensions:cheap-power`), /Forbidden/);
});

check('extensions that loop, crash or publish nonsense harm neither scheduling nor the others', async (t, project) => {
  const policy = (name: string, score: string) =>
    `import { Namespace, scoring } from 'troupe/sdk';
    export default scoring({ name: '${name}', weight: 10, validFor: { seconds: 15 }, reads: [Namespace],
      score(node, { get }) { ${score} } });`;
  const bad = {
    loops: policy('loops', "if (get(Namespace, 'loop-now')) for (;;); return 100;"),
    crashes: policy('crashes', 'for (const kept = []; ; ) kept.push(Buffer.alloc(1e7, 1));'),
    nonsense: policy('nonsense', 'return -1e99;'),
    writes: `import { Namespace, operator } from 'troupe/sdk';
      export default operator(Namespace, { name: 'writes', writes: [Namespace],
        async reconcile({ metadata }, { client }) {
          await client.patch(Namespace, metadata.name, { metadata: { annotations: { at: String(Math.random()) } } });
        } });`,
    hangs: `import { admission, Deployment } from 'troupe/sdk';
      export default admission(Deployment, { name: 'hangs', failurePolicy: 'Ignore', validate() { for (;;); } });`,
  };
  // `deploy` itself would wait for pods that never become ready.
  const [{ image }] = (await troupe.kubectl.get(`deployment preview ${OWN}`)).spec.template.spec.containers;
  t.teardown(async () => {
    for (const name of [...Object.keys(bad), 'cheap-power']) await project.ok(`troupe extension remove ${name}`);
  });
  for (const [name, text] of Object.entries(bad))
    await project.ok(
      `troupe extension deploy '${project.write(`${name}.ts`, text)}' --print --image ${image} > all.yaml; troupe k apply -f all.yaml`,
    );
  await untilPrinted('get scoringpolicy loops -o jsonpath={.status.nodes}', /:100}/);
  await troupe.kubectl.ok('create namespace loop-now');
  const lastStop = (name: string) => `get pods ${OWN} -l troupe.dev/extension=${name} -o jsonpath={..lastState}`;
  await untilPrinted(lastStop('crashes'), /OOMKilled/);
  await untilPrinted(lastStop('loops'), /"exitCode":137,.*"reason":"Error"/); // Killed after failed probes.
  await untilPrinted(`logs ${OWN} deployment/nonsense`, /not a number from 0 to 100/);
  await untilPrinted('get namespace default -o jsonpath={.metadata.annotations}', /"at"/);
  const explained = await project.until('troupe explain-placement batch', /loops \(expired, counts as 0\)/);
  t.regex(explained, /ScoringPolicy\/cheap-power×2/);
  t.notRegex(explained, /ScoringPolicy\/loops/);
  t.deepEqual((await troupe.kubectl.get('scoringpolicy nonsense')).status?.nodes ?? {}, {});

  await troupe.kubectl.ok(`rollout status deployment/hangs ${OWN} --timeout=120s`);
  await troupe.kubectl.apply({
    apiVersion: 'example.dev/v1',
    kind: 'Preview',
    metadata: { name: 'later' },
    spec: { image: IMAGE },
  });
  await untilPrinted('get preview later', /^later +true/m);
  await untilPrinted(lastStop('hangs'), /"exitCode":137/); // The operator's Deployment made the rule loop.
  await troupe.kubectl.ok('patch configmap power-prices -p {"data":{"north":"30"}}');
  await untilPrinted('get scoringpolicy cheap-power -o jsonpath={.status.nodes}', /:70}/);
});

check("removing the operator with --purge deletes its objects' children", async (t, project) => {
  await project.ok(scriptOf(TUTORIAL, 'Remove it'));
  await untilPrinted('get deployments', /^No resources found/);
  t.regex(await troupe.kubectl.fails('get crd previews.example.dev'), /NotFound/);
});

check(
  'the admission example is updated, gets a new certificate without an outage, and is removed while it is down',
  async (t, project) => {
    await deploy(project, 'require-owner');
    await untilPrinted(createUnowned, /name an owner/);
    const certificate = () => troupe.kubectl.ok(`get secret require-owner.tls ${OWN} -o jsonpath={.data}`);
    const before = await certificate();
    await deploy(project, 'require-owner', exampleText('require-owner').replace('name an owner', 'name a team'));
    t.is(await certificate(), before);
    await untilPrinted(createUnowned, /name a team/);
    await troupe.kubectl.ok(`delete secret require-owner.tls ${OWN}`);
    let isRenewed = false;
    const renewal = deploy(project, 'require-owner').finally(() => (isRenewed = true));
    await Promise.all([
      renewal,
      until(
        async () => t.regex(await troupe.kubectl.fails(createUnowned), /denied the request: name/),
        () => isRenewed,
        150_000,
      ),
    ]);
    t.not(await certificate(), before);
    await troupe.kubectl.ok(`scale deployment require-owner ${OWN} --replicas=0`);
    await untilPrinted(createUnowned, /failed calling webhook/);
    await deploy(project, 'cheap-power');
    await project.ok('troupe extension remove require-owner');
    await untilPrinted(createUnowned, /created/);
  },
);

check('a rule that the API server cannot reach is not registered', async (t, project) => {
  const rule = exampleText('require-owner');
  const listensElsewhere = `import { Server } from 'node:https';
    if (process.env.KUBERNETES_SERVICE_HOST) {
      const { listen } = Server.prototype;
      Server.prototype.listen = function () { return listen.call(this, 0); };
    }`;
  await t.throwsAsync(deploy(project, 'require-owner', `${rule}\n${listensElsewhere}`, '--replicas 1'), {
    message: /cannot reach port 10250/,
  });
  await troupe.kubectl.ok(createUnowned);
});

check("deleting the extensions' namespace also deletes a rule's webhooks", async (t, project) => {
  await deploy(project, 'require-owner');
  await untilPrinted(createUnowned, /name an owner/);
  await troupe.kubectl.ok('delete namespace troupe-extensions --wait=false');
  t.regex((await untilPrinted(createUnowned, /created/)).stdout, /created/);
});
