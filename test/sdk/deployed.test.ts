/** Extensions in real containers, deployed from the packed package. `npm run check:sdk` runs this. */
import test, { type ExecutionContext } from 'ava';
import Docker from 'dockerode';
import { buildBusyboxImage } from '../../node-agent/containers/docker/local-image.js';
import { until } from '../harness/kubectl-session.js';
import { scriptOf } from '../harness/manual.js';
import { removeTroupe, startTroupe, type TroupeProcess } from '../harness/troupe-process.js';
import { exampleText, installedProject, Project, TUTORIAL } from './project.js';

/** Stands in for the tutorial's image, because no registry is reachable. */
const IMAGE = 'nginx:1.29';
const OWN = '-n troupe-extensions';
let troupe: TroupeProcess;

function check(title: string, body: (t: ExecutionContext, project: Project) => Promise<void>): void {
  if (installedProject) test.serial(title, (t) => body(t, new Project(t, troupe.kubeconfig)));
  else test.skip(`${title} (skipped: it takes minutes; run npm run check:sdk)`, () => {});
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
    60_000,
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

check(
  'an update with several files replaces the code, and a broken update leaves the old pod running',
  async (t, project) => {
    project.write('lib/scheme.ts', "export enum Scheme { Secure = 'https' }");
    const text = `import { Scheme } from './lib/scheme.js';\n${exampleText('preview').replace('`http:', '`${Scheme.Secure}:')}`;
    await deploy(project, 'preview', text);
    await untilPrinted('get preview shop', /https:\/\/shop/);
    t.is((await troupe.kubectl.get(`configmaps ${OWN} -l troupe.dev/extension=preview`)).items.length, 1);
    const broken = `${text}\nif (process.env.KUBERNETES_SERVICE_HOST) throw new Error('no TOKEN');`;
    await t.throwsAsync(deploy(project, 'preview', broken), { message: /does not start: .*no TOKEN/ });
    t.is((await troupe.kubectl.get(`deployment preview ${OWN}`)).status.availableReplicas, 1);
    await deploy(project, 'preview');
  },
);

check('the scoring example publishes points from its pod', async (t, project) => {
  await troupe.kubectl.ok('label nodes --all topology.kubernetes.io/zone=north');
  await troupe.kubectl.ok('create configmap power-prices --from-literal=north=10');
  await deploy(project, 'cheap-power');
  await untilPrinted('get scoringpolicy cheap-power -o jsonpath={.status.nodes}', /:90}/);
  const raise = `patch scoringpolicy cheap-power --type=merge -p {"spec":{"weight":10}}`;
  t.regex(await troupe.kubectl.fails(`${raise} --as system:serviceaccount:troupe-extensions:cheap-power`), /Forbidden/);
});

check('extensions that loop, crash or publish nonsense harm neither scheduling nor the others', async (t, project) => {
  const policy = (name: string, score: string) =>
    `import { scoring } from 'troupe/sdk'; export default scoring({ name: '${name}', weight: 10, score() { ${score} } });`;
  const bad = {
    loops: policy('loops', 'for (;;);'),
    crashes: policy('crashes', 'for (const kept = []; ; ) kept.push(Buffer.alloc(1e7, 1));'),
    nonsense: policy('nonsense', 'return -1e99;'),
    writes: `import { Namespace, operator } from 'troupe/sdk';
      export default operator(Namespace, { name: 'writes', writes: [Namespace],
        async reconcile({ metadata }, { client }) {
          await client.patch(Namespace, metadata.name, { metadata: { annotations: { at: String(Math.random()) } } });
        } });`,
  };
  // `deploy` itself would wait for pods that never become ready.
  const [{ image }] = (await troupe.kubectl.get(`deployment preview ${OWN}`)).spec.template.spec.containers;
  for (const [name, text] of Object.entries(bad))
    await project.ok(
      `troupe extension deploy '${project.write(`${name}.ts`, text)}' --print --image ${image} > all.yaml; troupe k apply -f all.yaml`,
    );
  const lastStop = (name: string) => `get pods ${OWN} -l troupe.dev/extension=${name} -o jsonpath={..lastState}`;
  await untilPrinted(lastStop('crashes'), /OOMKilled/);
  await untilPrinted(`get events ${OWN}`, /pod\/loops-.*failed (liveness|startup) probe/);
  await untilPrinted(`logs ${OWN} deployment/nonsense`, /not a number from 0 to 100/);
  await untilPrinted('get namespace default -o jsonpath={.metadata.annotations}', /"at"/);
  t.deepEqual((await troupe.kubectl.get('scoringpolicy nonsense')).status?.nodes ?? {}, {});

  await troupe.kubectl.apply({
    apiVersion: 'example.dev/v1',
    kind: 'Preview',
    metadata: { name: 'later' },
    spec: { image: IMAGE },
  });
  await untilPrinted('get preview later', /^later +true/m);
  await troupe.kubectl.ok('patch configmap power-prices -p {"data":{"north":"30"}}');
  await untilPrinted('get scoringpolicy cheap-power -o jsonpath={.status.nodes}', /:70}/);
  for (const name of [...Object.keys(bad), 'cheap-power']) await project.ok(`troupe extension remove ${name}`);
});

check("removing the operator with --purge deletes its objects' children", async (t, project) => {
  await project.ok(scriptOf(TUTORIAL, 'Remove it'));
  await untilPrinted('get deployments', /^No resources found/);
  t.regex(await troupe.kubectl.fails('get crd previews.example.dev'), /NotFound/);
});

check(
  'the admission example keeps its certificate across an update, and can be removed while it is down',
  async (t, project) => {
    await deploy(project, 'require-owner');
    await untilPrinted(createUnowned, /name an owner/);
    const certificate = () => troupe.kubectl.ok(`get secret require-owner.tls ${OWN} -o jsonpath={.data}`);
    const before = await certificate();
    await deploy(project, 'require-owner', exampleText('require-owner').replace('name an owner', 'name a team'));
    t.is(await certificate(), before);
    await untilPrinted(createUnowned, /name a team/);
    await troupe.kubectl.ok(`scale deployment require-owner ${OWN} --replicas=0`);
    await untilPrinted(createUnowned, /failed calling webhook/);
    await deploy(project, 'cheap-power');
    await project.ok('troupe extension remove require-owner');
    await untilPrinted(createUnowned, /created/);
  },
);
