/** Plans a deployment, and finds all that the server would refuse. It writes nothing. */
import { ServerError } from '../../client/cluster-client.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { SHARED_NETWORK_PREFIX } from '../../schemas/stacks/stack-labels.js';
import type { Conversion, ConvertedService, Manifest } from '../convert/conversion.js';
import type { LoadedProject } from '../project.js';
import { planStep, type Step } from './plan-step.js';
import { isDeployedFrom } from './service-origin.js';
import { CLAIM, namespaceManager, type StackApi } from './stack-api.js';
import { StackError } from './stack-error.js';
import { belongsTo, idOf, isDeployedBy, isExternal, isTerminating, isWorkload, serviceOf } from './stack-objects.js';
import type { Survey } from './survey.js';
import { templateOf } from './stamp-workloads.js';

export interface ServicePlan extends ConvertedService {
  /** For `objects`. */
  readonly steps: readonly Step[];
  readonly workloadStep: Step;
}

export interface Plan {
  /** Undefined if the Namespace needs no change. */
  readonly namespace: Manifest | undefined;
  readonly shared: readonly Step[];
  readonly services: readonly ServicePlan[];
  /** What the file no longer has. Never a claim. */
  readonly pruned: readonly KubeObject[];
  /** Claims that the file no longer has. */
  readonly unusedClaims: readonly KubeObject[];
  /** Deployed services of inactive profiles, which Compose leaves running too. */
  readonly inactive: readonly string[];
  /** Deployed services that the file lacks, and that may be from another file. They are left running. */
  readonly orphans: readonly string[];
}

/**
 * The server rejects a dry run in a namespace that does not exist. This one always exists and, like a new one, has no
 * quotas or role bindings for users.
 */
export const STAND_IN = 'kube-public';

/** Throws StackError with every refusal. */
export async function planDeployment(
  api: StackApi,
  loaded: LoadedProject,
  conversion: Conversion,
  survey: Survey,
  removeOrphans = false,
): Promise<Plan> {
  const stack = loaded.project.name;
  const live = new Map(survey.objects.map((object) => [idOf(object), object]));
  const target = survey.tenancy === 'new' ? api.in(STAND_IN) : api;
  const refusals: string[] = [];
  const refuse = (object: Manifest | KubeObject, reason: string): undefined => {
    const service = serviceOf(object) ?? '';
    const { file, line } = loaded.locate(['services', service]);
    const origin = Object.hasOwn(loaded.project.services, service) ? `${file}:${line}: services.${service}: ` : '';
    refusals.push(`${origin}${idOf(object)}: ${reason}`);
  };
  const onRejection = (object: Manifest | KubeObject) => (error: unknown) => {
    if (!(error instanceof ServerError)) throw error;
    return refuse(object, explain(error).replaceAll(STAND_IN, api.namespace!));
  };
  const plan = async (object: Manifest, mustComplete?: boolean): Promise<Step | undefined> => {
    const existing = live.get(idOf(object));
    if (existing && !belongsTo(stack, existing))
      return refuse(object, 'exists and does not belong to this stack: use another name or namespace');
    if (existing?.kind === CLAIM && isTerminating(existing))
      return refuse(object, 'is being deleted: stop the pods that use it, then deploy again');
    return planStep(target, object, existing, mustComplete).catch(onRejection(object));
  };

  const leftovers = findLeftovers(loaded, conversion, survey, removeOrphans);
  const namespace = namespaceChange(
    conversion.namespace,
    survey,
    leftovers.inactive.length + leftovers.orphans.length > 0,
  );
  const [shared, services] = await Promise.all([
    Promise.all(conversion.shared.map((object) => plan(object))),
    Promise.all(
      conversion.services.map(async (service) => {
        const steps = Promise.all(service.objects.map((object) => plan(object)));
        const [own, workloadStep] = await Promise.all([steps, plan(service.workload, service.mustComplete)]);
        return { ...service, steps: own, workloadStep };
      }),
    ),
    namespace && api.apply(namespace, true, namespaceManager(stack)).catch(onRejection(namespace)),
    Promise.all(leftovers.pruned.map((object) => api.delete(object, true).catch(onRejection(object)))),
  ]);
  if (refusals.length > 0)
    throw new StackError(`the cluster refuses stack ${stack}; nothing was changed`, refusals.toSorted());
  return { namespace, shared: shared as Step[], services: services as ServicePlan[], ...leftovers };
}

function explain({ status, message }: ServerError): string {
  const reason = (status.message ?? message).replace(/^pods "[^"]*" is forbidden: /, '');
  return reason.includes('violates PodSecurity')
    ? `${reason}. Remove these settings (published ports are hostPorts, and bind mounts are hostPath volumes), or ask an administrator for a namespace that allows them`
    : reason;
}

function findLeftovers(
  loaded: LoadedProject,
  { shared, services }: Conversion,
  survey: Survey,
  removeOrphans: boolean,
): Pick<Plan, 'pruned' | 'unusedClaims' | 'inactive' | 'orphans'> {
  const { project, disabledServices } = loaded;
  const objects = [...shared, ...services.flatMap((service) => [...service.objects, service.workload])];
  const wanted = new Set([...objects.map(idOf), ...services.flatMap(({ workload }) => mountedIds(workload))]);
  const deployed = survey.objects.filter((object) => isDeployedBy(project.name, object));
  const unwanted = deployed.filter((object) => !wanted.has(idOf(object)) && !isExternal(object));
  const inactive = disabledServices.filter((name) => unwanted.some((object) => serviceOf(object) === name));
  const names = new Set([...Object.keys(project.services), ...disabledServices]);
  const workloads = deployed.filter(isWorkload);
  const orphans = workloads
    .filter((one) => !removeOrphans && !names.has(serviceOf(one)!) && !isDeployedFrom(loaded, one))
    .map((one) => serviceOf(one)!);
  const left = [...inactive, ...orphans];
  // A service that is left running may use any shared object.
  const unused = unwanted.filter((object) => {
    const service = serviceOf(object);
    return service === undefined ? left.length === 0 : !left.includes(service);
  });
  const unusedClaims = unused.filter(({ kind }) => kind === CLAIM);
  return { pruned: unused.filter(({ kind }) => kind !== CLAIM), unusedClaims, inactive, orphans };
}

/** Includes what the stack once created, and the file now declares as external. */
export const mountedIds = (workload: Manifest | KubeObject): string[] =>
  (templateOf(workload).spec?.volumes ?? []).flatMap(({ secret, configMap, persistentVolumeClaim: claim }) => {
    if (secret) return `Secret/${secret.secretName}`;
    if (configMap) return `ConfigMap/${configMap.name}`;
    return claim ? `${CLAIM}/${claim.claimName}` : [];
  });

/** Another's namespace gets only the labels of shared networks. */
function namespaceChange(
  wanted: Manifest,
  { tenancy, namespace }: Survey,
  keepsNetworks: boolean,
): Manifest | undefined {
  const networksOf = (labels: Readonly<Record<string, string>> = {}) =>
    Object.fromEntries(Object.entries(labels).filter(([key]) => key.startsWith(SHARED_NETWORK_PREFIX)));
  const before = namespace?.metadata.labels ?? {};
  const { name } = wanted.metadata;
  const own = tenancy === 'guest' ? { name, labels: networksOf(wanted.metadata.labels) } : wanted.metadata;
  const labels = { ...(keepsNetworks && networksOf(before)), ...own.labels };
  const adds = Object.entries(labels).some(([key, value]) => before[key] !== value);
  const removes = tenancy === 'own' && Object.keys(networksOf(before)).some((key) => !(key in labels));
  return adds || removes ? { ...wanted, metadata: { ...own, labels } } : undefined;
}
