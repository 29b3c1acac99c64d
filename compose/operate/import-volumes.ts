/**
 * `deploy --import-volumes` streams Docker's volumes into the stack's claims. A copy is staged and committed under the
 * names of node-agent/volumes/fill-volume.ts, so a node discards or finishes one that was interrupted.
 */
import { randomUUID } from 'node:crypto';
import { ignoring } from '../../client/server-error.js';
import type { Pod } from '../../schemas/meta/object.js';
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import { ONE_OFF_OF } from '../../schemas/stacks/one-off.js';
import { toLabelValue } from '../../schemas/stacks/stack-labels.js';
import type { Manifest } from '../convert/conversion.js';
import { isDistributed } from '../deploy/claim-support.js';
import type { DeployPorts } from '../deploy/deploy-stack.js';
import { mountedIds, type Plan } from '../deploy/plan.js';
import { CLAIM, type StackApi } from '../deploy/stack-api.js';
import { idOf } from '../deploy/stack-objects.js';
import { templateOf } from '../deploy/stamp-workloads.js';
import type { Project } from '../project.js';
import {
  checkUnused,
  findAnonymousVolumes,
  IMPORT,
  importStateOf,
  keepThoseInDocker,
  type NamedVolume,
  namedVolumesOf,
} from './docker-volumes.js';
import { removeOneOffs } from '../deploy/remove-one-offs.js';
import { OneOffPod } from './one-off-pod.js';
import { pipeFrom, type RunScript, scriptsIn } from './run-script.js';

export interface ImportOptions {
  readonly importVolumes?: boolean;
  /** Has `sh` and `tar`. */
  readonly importImage?: string;
  readonly dryRun: boolean;
  readonly timeoutMs: number;
}

const DEFAULT_IMAGE = 'busybox:1.37';
/** Ends the pod of a killed command. */
const POD_SECONDS_MAX = 7 * 86_400;

const INSPECT = `cd /volume; rm -rf .troupe-filling-*
if [ -d .troupe-filled ]; then echo committed; elif [ -z "$(ls -A | grep -vx lost+found)" ]; then echo empty; fi`;
const PACK = 'tar -cf - --numeric-owner -C /volume .';
const STAGE = 'cd /volume; mkdir .troupe-filling-import; tar -xpf - --numeric-owner -C .troupe-filling-import';
/** BusyBox's tar gives symbolic links to root. Each record is the owner, a line feed and the path. */
const LIST_LINKS = "cd /volume; find . -type l ! '(' -user 0 -group 0 ')' -exec stat -c %u:%g {} ';' -print0";
const OWN_LINKS = `cd /volume/.troupe-filling-import
xargs -0 sh -ec 'for link; do chown -h "\${link%%?./*}" "./\${link#*./}"; done' sh`;
const COMMIT = 'cd /volume; sync -f .; mv .troupe-filling-import .troupe-filled';
const FINISH = `cd /volume/.troupe-filled; if [ -d lost+found ] && [ -d ../lost+found ]; then rmdir ../lost+found; fi
find . -mindepth 1 -maxdepth 1 -exec sh -c 'mv "$@" ..' sh {} +
chown "$(stat -c %u:%g .)" ..; chmod "$(stat -c %a .)" ..; sync -f .`;

/** Imports the volumes, or else names those that are left behind. Unless this is a dry run, the namespace must exist. */
export async function prepareVolumes(
  api: StackApi,
  project: Project,
  plan: Plan,
  options: ImportOptions,
  { reporter, resolveDoubts }: Pick<DeployPorts, 'reporter' | 'resolveDoubts'>,
): Promise<void> {
  const all = [...namedVolumesOf(project, plan), ...(await anonymousVolumesOf(project, plan, options, resolveDoubts))];
  const open = all.filter((volume) => importStateOf(volume) !== 'complete');
  const chosen = options.importVolumes ? await keepThoseInDocker(open) : [];
  const partial = plan.shared.find(
    (step) => importStateOf(step) === 'started' && !chosen.some(({ object }) => object === step.object),
  );
  if (partial)
    throw new Error(
      `the import into ${idOf(partial.object)} did not finish, so no service was changed: repeat it with --import-volumes, or delete the claim to start empty`,
    );
  if (!options.importVolumes) {
    const left = await keepThoseInDocker(open.filter(({ live }) => !live)).catch(() => []);
    const textOf = ({ source, usage }: NamedVolume) =>
      `the stack's new volume lacks the data of Docker's volume ${source}${usage ? ` (${usage})` : ''}: \`up --import-volumes\` copies it, until a service has written to the new one`;
    return resolveDoubts(left.map((volume) => ({ text: textOf(volume) })));
  }
  const missing = open.filter((volume) => !chosen.includes(volume)).map(({ source }) => source);
  if (missing.length === all.length)
    throw new Error(
      `there is nothing to import: Docker has no volume ${missing.join(' or ') || 'of this file'}; give the stack the name of the Compose project`,
    );
  for (const source of missing) reporter.warn(`Docker has no volume ${source} to import`);
  await checkImport(api, chosen);
  for (const { source } of chosen)
    reporter.progress(`${options.dryRun ? 'would import' : 'importing'} Docker's volume ${source}`);
  if (!options.dryRun) await importAll(api, project.name, plan, chosen, options);
}

/** Returns those that can be imported, and names the others. An ordinary update does not query Docker. */
async function anonymousVolumesOf(
  project: Project,
  plan: Plan,
  { importVolumes }: ImportOptions,
  resolveDoubts: DeployPorts['resolveDoubts'],
): Promise<NamedVolume[]> {
  if (!importVolumes && plan.services.every(({ workloadStep }) => workloadStep.live)) return [];
  const found = findAnonymousVolumes(project, plan);
  const { paired = [], unpaired = [] } = (await (importVolumes ? found : found.catch(() => undefined))) ?? {};
  const texts = unpaired.map(
    ({ service, source, path }) =>
      `service ${service} starts without Compose's data of ${path}: to import it, mount a volume with \`name: ${source}\` there`,
  );
  await resolveDoubts(texts.map((text) => ({ text })));
  return paired;
}

async function checkImport(api: StackApi, volumes: readonly NamedVolume[]): Promise<void> {
  if (isDistributed(await api.find('Namespace', api.namespace!).catch(ignoring(403))))
    throw new Error('cannot import volumes into a namespace for sites or members');
  const pods = ((await api.list('Pod')).items as Pod[]).filter(
    ({ metadata, status }) => !metadata.labels?.[IMPORT] && !isTerminalPhase(status?.phase),
  );
  for (const volume of volumes) {
    await checkUnused(volume);
    const user = pods.find(({ spec }) =>
      spec.volumes?.some((one) => one.persistentVolumeClaim?.claimName === volume.object.metadata.name),
    );
    if (user)
      throw new Error(
        `cannot import Docker's volume ${volume.source}, because pod ${user.metadata.name} uses its target: stop the stack first`,
      );
  }
}

async function importAll(
  api: StackApi,
  stack: string,
  plan: Plan,
  volumes: readonly NamedVolume[],
  options: ImportOptions,
): Promise<void> {
  const { importImage = DEFAULT_IMAGE, timeoutMs } = options;
  await removeOneOffs(api, stack, timeoutMs, IMPORT);
  for (const { object } of plan.shared.filter((step) => step.object.kind === CLAIM && !step.live)) {
    const marked = { ...object, metadata: { ...object.metadata, annotations: { [IMPORT]: 'started' } } };
    // With a manager of its own, the mark is there from the start and outlasts the deployment's writes.
    if (volumes.some((volume) => volume.object === object)) await api.apply(marked, false, 'troupe-import');
    await api.apply(object);
  }
  for (const volume of volumes) {
    using pod = new OneOffPod(api, importPod(stack, plan, volume.object, importImage));
    try {
      await pod.create();
      await pod.untilStarted(timeoutMs);
      await copyVolume(api, scriptsIn(api.client, pod.path), volume, importImage);
    } catch (error) {
      throw new Error(`failed to import ${volume.source}, so no service was changed: ${(error as Error).message}`, {
        cause: error,
      });
    } finally {
      await pod.remove(timeoutMs);
    }
  }
}

async function copyVolume(api: StackApi, run: RunScript, volume: NamedVolume, image: string): Promise<void> {
  const claim = (await api.find(CLAIM, volume.object.metadata.name))!;
  const state = await run(INSPECT, []);
  if (state !== 'committed' || importStateOf(volume) !== 'started') {
    if (state !== 'empty') throw new Error(`${idOf(claim)} is not empty; delete it if you do not need its data`);
    await api.annotate(claim, IMPORT, 'started');
    const container = ['--rm', '--network=none', '--log-driver=none', '--user=0', `--label=${IMPORT}=true`];
    const mount = `--volume=${volume.source}:/volume:ro,nocopy`;
    const shell = ['docker', 'run', ...container, mount, '--entrypoint=sh', '--', image, '-ec'];
    await pipeFrom([...shell, PACK], (stdin) => run(STAGE, [], { stdin }));
    await pipeFrom([...shell, LIST_LINKS], (stdin) => run(OWN_LINKS, [], { stdin }));
    await checkUnused(volume);
    await run(COMMIT, []);
  }
  await run(FINISH, []);
  await api.annotate(claim, IMPORT, 'complete');
  await run('rmdir /volume/.troupe-filled', []);
}

/** It has all claims of a service that uses this one, so that they are created on one node. */
function importPod(stack: string, { services }: Plan, claim: Manifest, image: string): Manifest {
  const user = services.find(({ workload }) => mountedIds(workload).includes(idOf(claim)))!;
  const { affinity, volumes: all = [], containers } = templateOf(user.workload).spec!;
  const volumes = all.filter(({ persistentVolumeClaim }) => persistentVolumeClaim);
  const { name } = volumes.find((one) => one.persistentVolumeClaim!.claimName === claim.metadata.name)!;
  const container = {
    name: 'import',
    image,
    command: ['sh', '-c', `trap exit TERM; sleep ${POD_SECONDS_MAX} & wait`],
    resources: containers[0]!.resources,
    securityContext: { runAsUser: 0 },
    volumeMounts: [{ name, mountPath: '/volume' }],
  };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: `import-${randomUUID().slice(0, 8)}`,
      labels: { [ONE_OFF_OF]: toLabelValue(stack), [IMPORT]: 'true' },
    },
    spec: {
      containers: [container],
      volumes,
      affinity: { nodeAffinity: affinity?.nodeAffinity },
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
    },
  };
}
