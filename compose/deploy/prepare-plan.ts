/** Arrives at a plan that loses no data. It may inspect images and create claims, but changes no service. */
import type { KubeObject, Pod } from '../../schemas/meta/object.js';
import { anonymousClaimName, anonymousClaimPrefix } from '../../schemas/stacks/object-names.js';
import type { Conversion, Facts } from '../convert/conversion.js';
import { startFirstIfStateless } from '../convert/workload.js';
import type { LoadedProject } from '../project.js';
import { imageNodeOf } from './build-images.js';
import type { DeployOptions, DeployPorts } from './deploy-stack.js';
import type { ImageVolumes } from './image-volumes.js';
import { checkArgument, findDoubts, findMistypedName, listOtherStacks, type Surroundings } from './other-projects.js';
import { mountedIds, type Plan, planDeployment, STAND_IN } from './plan.js';
import { isUnchanged } from './plan-step.js';
import { CLAIM, namespaceManager, STACK_KINDS, type StackApi } from './stack-api.js';
import { StackError } from './stack-error.js';
import { belongsTo, idOf, isWorkload, serviceOf } from './stack-objects.js';
import { doubtAbout, findInheritances } from './inherited-access.js';
import { originRecordsOf } from './service-origin.js';
import { localProjectRecordOf } from './local-project.js';
import { stampWorkloads, withRecords } from './stamp-workloads.js';
import type { Survey } from './survey.js';
import { claimData, findUnclaimedData, type UnclaimedData } from './unclaimed-data.js';
import { type ClaimSupport, findClaimSupport, isDistributed } from './claim-support.js';
import { claimsByPath, findLeftData } from './left-data.js';
import { findTakeovers } from './namesake-project.js';
import { pullFirst } from './pull-first.js';

export interface PlanInput {
  readonly api: StackApi;
  readonly loaded: LoadedProject;
  readonly options: DeployOptions;
  readonly survey: Survey;
  readonly pods: readonly Pod[];
  /** Gets what is found out about the images. */
  readonly images: ImageVolumes;
  /** The services to restart regardless of changes. */
  readonly recreated: ReadonlySet<string>;
  readonly convert: (imageVolumes?: Facts['imageVolumes']) => Conversion;
  /** Called once the first plan is accepted, unless this is a dry run. */
  readonly pushImages: () => Promise<void>;
}

/** Throws StackError for refusals. A dry run writes nothing. */
export async function preparePlan(input: PlanInput, { docker, reporter, resolveDoubts }: DeployPorts): Promise<Plan> {
  const { api, loaded, options, survey, images } = input;
  const stack = loaded.project.name;
  const own = survey.objects.filter((object) => isWorkload(object) && belongsTo(stack, object) && serviceOf(object));
  const workloads = [...own, ...input.convert().services.map(({ workload }) => workload)];
  // A tag may name another image by now.
  if (!options.forceRecreate) images.readRecords(own);
  const [others] = await Promise.all([
    listOtherStacks(api, stack),
    imageNodeOf(survey.cluster) && images.inspectLocally(workloads, docker),
  ]);
  const around = { own, others, images, localNode: survey.cluster.localNode };
  checkArgument(loaded, options, around);
  await resolveDoubts(findMistypedName(loaded, options, around));
  const planChecked = async (objects: readonly KubeObject[]) => {
    let support: Promise<ClaimSupport> | undefined;
    const current = { ...input, survey: { ...survey, objects } };
    const findSupport = () => (support ??= findSupportFor(current, images));
    const unclaimed = await findUnclaimedData(api, own, input.pods, images, findSupport);
    const plan = await planWithVolumes(current, around, unclaimed, findSupport);
    // Otherwise the question comes after the move, when its advice can be followed.
    const planned = options.dryRun ? unclaimed.flatMap(({ claims }) => claims) : [];
    const inheritances = survey.tenancy === 'new' ? [] : await findInheritances(api, plan.shared, plan.pruned);
    await resolveDoubts([
      ...findTakeovers(loaded, plan, own),
      ...inheritances.flatMap(doubtAbout),
      ...findDoubts(loaded, plan, options, around),
      ...findLeftData(plan, around, unclaimed, planned),
    ]);
    return { plan, unclaimed };
  };
  let { plan, unclaimed } = await planChecked(survey.objects);
  if (options.dryRun) return plan;

  await input.pushImages();
  const deadlineMs = performance.now() + options.timeoutMs;
  const changed = plan.services
    .filter(({ workloadStep }) => !isUnchanged(workloadStep))
    .map(({ workload }) => workload);
  const hasImage = (node: string, image: string) => node === imageNodeOf(survey.cluster) && images.local.has(image);
  // The nodes of sites pull in advance by themselves.
  const pods = isDistributed(survey.namespace) ? [] : input.pods;
  const pulled = await pullFirst(changed, { api, pods, hasImage, deadlineMs, reporter });
  images.learn(pulled);
  if (pulled.size > 0 || (!isDistributed(survey.namespace) && workloads.some((workload) => !images.of(workload)))) {
    if (survey.tenancy === 'new') await api.apply(plan.namespace!, false, namespaceManager(stack));
    await images.inspectOnNodes(api, workloads, deadlineMs, reporter);
    ({ plan, unclaimed } = await planChecked(survey.objects));
  }
  checkUnknownImages(plan, images);
  const movable = unclaimed.filter(({ claims }) => claims.length > 0);
  if (movable.length === 0) return plan;
  for (const { service, paths } of movable) reporter.progress(`${service}: moving ${paths.join(', ')} into a volume`);
  await claimData(api, movable, deadlineMs);
  return (await planChecked(await api.listAll(STACK_KINDS))).plan;
}

function findSupportFor({ api, survey, convert }: PlanInput, images: ImageVolumes): Promise<ClaimSupport> {
  const { services } = convert(
    new Map(convert().services.map(({ name, workload }) => [name, images.of(workload) ?? []])),
  );
  const mounted = new Set(
    services.flatMap(({ workload }) => mountedIds(workload)).filter((id) => id.startsWith(CLAIM)),
  );
  for (const object of survey.objects) mounted.delete(idOf(object));
  return findClaimSupport(survey.tenancy === 'new' ? api.in(STAND_IN) : api, survey.namespace, mounted.size);
}

/** A service whose data cannot be moved gets no claims, and must stay as it is. */
async function planWithVolumes(
  { api, loaded, options, survey, recreated, convert }: PlanInput,
  { own, images, localNode }: Surroundings,
  unclaimed: readonly UnclaimedData[],
  findSupport: () => Promise<ClaimSupport>,
): Promise<Plan> {
  const stranded = unclaimed.filter(({ obstacle }) => obstacle);
  const live = new Map(survey.objects.map((object) => [idOf(object), object]));
  const paths = convert().services.map(async ({ name, workload }) => {
    const data = unclaimed.find(({ service }) => service === name);
    const known = data?.obstacle ? undefined : images.of(workload);
    if (!known) return [name, own.filter((one) => serviceOf(one) === name).flatMap(claimedPathsOf)] as const;
    const needed = known.filter((path) => !claimsByPath(workload).has(path));
    const claimed = needed.filter((path) => live.has(`${CLAIM}/${anonymousClaimName(name, path)}`));
    if (claimed.length === needed.length) return [name, needed] as const;
    const { canCreate, canMove } = await findSupport();
    return [name, canCreate && (canMove || !data) ? needed : claimed] as const;
  });
  const conversion = convert(new Map(await Promise.all(paths)));
  // A new image that cannot be inspected, as with a wrong tag, is judged by the one that runs.
  const ordered = conversion.services.map((one) =>
    startFirstIfStateless(one, images.of(one.workload) ?? images.of(live.get(idOf(one.workload)) ?? one.workload)),
  );
  const services = stampWorkloads(ordered, live, recreated, new Date().toISOString()).map((service) =>
    withRecords(service, {
      ...originRecordsOf(loaded),
      ...localProjectRecordOf(service.workload, loaded.directory, localNode),
      ...images.recordOf(service.workload),
    }),
  );
  const whole = await planDeployment(api, loaded, { ...conversion, services }, survey, options.removeOrphans);
  const plan = options.narrow?.(whole) ?? whole;
  const changed = [
    ...plan.pruned.filter(isWorkload).map(serviceOf),
    ...plan.services.filter(({ workloadStep }) => !isUnchanged(workloadStep)).map(({ name }) => name),
  ];
  const losses = stranded.filter(({ service }) => changed.includes(service)).map(({ obstacle }) => obstacle!);
  if (losses.length > 0)
    throw new StackError(`cannot update stack ${loaded.project.name}; nothing was changed`, losses);
  return plan;
}

/** A service must not start empty beside a claim that may have its data. */
function checkUnknownImages({ services, unusedClaims }: Plan, images: ImageVolumes): void {
  for (const { name } of services.filter(({ workload }) => !images.of(workload))) {
    const claim = unusedClaims.find(({ metadata }) => metadata.name.startsWith(anonymousClaimPrefix(name)));
    if (claim)
      throw new Error(
        `cannot find where service ${name} mounts ${idOf(claim)}, so nothing was changed: correct its image, or list the path under its volumes`,
      );
  }
}

const claimedPathsOf = (workload: KubeObject): string[] =>
  [...claimsByPath(workload)].flatMap(([path, claim]) =>
    claim === anonymousClaimName(serviceOf(workload)!, path) ? path : [],
  );
