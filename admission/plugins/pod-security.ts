/**
 * PodSecurity: enforces the Pod Security Standards that a namespace's labels select. Violating pods are denied.
 * Workload templates and existing pods only produce warnings.
 */
import { isDeepStrictEqual } from 'node:util';
import type { PodSecuritySettings } from '../configuration/pod-security-settings.js';
import { ForbiddenError, InvalidError } from '../../schemas/errors.js';
import { hasPolicy, isAnyStrict, isPrivileged, isStricter, policyOf, textOf } from '../pod-security/policy-labels.js';
import type { LevelVersion, Policy } from '../pod-security/policy-labels.js';
import { hasTemplate, isSignificantPodUpdate, templateIn } from '../pod-security/pod-templates.js';
import type { Clock } from '../../runtime/process/clock.js';
import { namespaceRoute } from '../../runtime/views/pod-routes.js';
import type { CacheEntry, ResourceCaches } from '../../runtime/views/resource-cache.js';
import { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin, AdmissionRequest, WriteKind } from '../../runtime/writes/admission-plugin.js';
import { watchPresence } from '../derived-value.js';
import { PodSecurityExemptions } from './pod-security-exemptions.js';
import { existingPodWarnings } from './existing-pod-warnings.js';
import { readExecSettings } from '../../schemas/stacks/exec-settings.js';

const PREFIX = 'pod-security.kubernetes.io/';

type Standards = typeof import('../pod-security/violations.js');
let loading: Promise<Standards> | undefined;

/**
 * Loaded lazily, because most clusters never need it. The promise is cached, because even a repeated `import` takes 20
 * µs.
 */
const standards = (): Promise<Standards> => (loading ??= import('../pod-security/violations.js'));

const isWritten = ({ operation, subresource }: WriteKind): boolean =>
  subresource === '' && (operation === 'CREATE' || operation === 'UPDATE');

function hasPodTemplate(write: WriteKind): boolean {
  const { definition, subresource } = write;
  if (definition.type === 'pods') return isWritten(write) || subresource === 'ephemeralcontainers';
  return hasTemplate(definition.type) && isWritten(write);
}

/** Does not make this process follow all pods for good. */
async function listPods(caches: ResourceCaches, namespace: string): Promise<readonly CacheEntry[]> {
  if (!caches.isRouted?.('pods')) return (await caches.forList('pods')).list(namespace);
  const { cache, release } = caches.borrow('pods', namespaceRoute(namespace));
  return cache.then((loaded) => loaded.list(namespace)).finally(release);
}

export function podSecurity(caches: ResourceCaches, clock: Clock, settings?: PodSecuritySettings): AdmissionPlugin {
  const known = new ObjectLookup(caches);
  const labelled = watchPresence(caches, 'namespaces', hasPolicy);
  const exemptions = new PodSecurityExemptions(settings);
  const { defaults } = settings ?? {};
  const isStrict = defaults !== undefined && isAnyStrict(defaults);

  async function checkNamespace({ definition, object, oldObject, warnings }: AdmissionRequest): Promise<void> {
    const { name, labels } = object!.metadata;
    const { policy, errors } = policyOf(labels, defaults);
    const before = oldObject && policyOf(oldObject.metadata.labels, defaults);
    if (errors.length > 0 && !isDeepStrictEqual(errors, before?.errors))
      throw new InvalidError({ ...definition, name }, errors);
    if (exemptions.hasNamespace(name)) return void warnings.push(...exemptions.warningsFor(object!, policy));
    if (!before || !isStricter(policy.enforce, before.policy.enforce)) return;
    const pods = (await listPods(caches, name)).filter((pod) => !exemptions.isOfClass(pod.object));
    const { violationsOf, reasonsOf } = await standards();
    const reasons = (pod: object) => reasonsOf(violationsOf(pod, policy.enforce));
    warnings.push(...(await existingPodWarnings({ name, level: textOf(policy.enforce) }, pods, reasons, clock)));
  }

  async function policyFor({ object }: AdmissionRequest): Promise<Policy> {
    return policyOf((await known.find('namespaces', object!.metadata.namespace!))?.labels, defaults).policy;
  }

  /** A pod may be older than its namespace's level, and any user's name may stand for root. */
  async function checkExec({ key, object }: AdmissionRequest): Promise<void> {
    if (!readExecSettings(object!['command'] ?? [])?.user) return;
    const [namespace = '', name = ''] = key.split('/');
    const { enforce } = policyOf((await known.find('namespaces', namespace))?.labels, defaults).policy;
    if (enforce.level !== 'restricted' || exemptions.hasNamespace(namespace)) return;
    const reason = `violates PodSecurity "${textOf(enforce)}": exec as another user`;
    throw new ForbiddenError({ group: '', resource: 'pods', name }, reason);
  }

  function isUnrestricted(name = ''): boolean {
    const namespace = isStrict ? undefined : caches.loaded('namespaces')?.get(name);
    return namespace !== undefined && !hasPolicy(namespace.labels);
  }

  return {
    name: 'PodSecurity',
    handles: (write) =>
      write.definition.type === 'namespaces'
        ? isWritten(write)
        : (hasPodTemplate(write) || write.subresource === 'exec') && (isStrict || (labelled.current ?? true)),
    onChange: (listener) => labelled.onChange(listener),
    ignoresUpdate: ({ definition, key, namespace, mayChange }) =>
      definition.type === 'namespaces'
        ? !mayChange('metadata', 'labels') && !exemptions.hasNamespace(key)
        : isUnrestricted(namespace),
    canSkip: ({ object }) => isUnrestricted(object?.metadata.namespace),
    async check(request) {
      const { definition, object, oldObject } = request;
      if (!object) return;
      if (definition.type === 'namespaces') return checkNamespace(request);
      if (request.operation === 'CONNECT') return checkExec(request);
      const pod = definition.type === 'pods' ? object : templateIn(definition.type, object);
      const exemption = exemptions.of(request, pod);
      if (exemption !== undefined) return request.originator.annotate?.(`${PREFIX}exempt`, exemption);
      const { enforce, warn, audit } = await policyFor(request);
      if (definition.type !== 'pods') {
        await auditViolations(request, pod, audit);
        return warnAboutViolations(request, pod, warn);
      }
      if (oldObject && !isSignificantPodUpdate(object, oldObject)) return;
      request.originator.annotate?.(`${PREFIX}enforce-policy`, textOf(enforce));
      await auditViolations(request, object, audit);
      await enforceLevel(request, enforce);
      if (textOf(warn) !== textOf(enforce)) await warnAboutViolations(request, object, warn);
    },
  };
}

async function enforceLevel({ object }: AdmissionRequest, enforced: LevelVersion): Promise<void> {
  if (isPrivileged(enforced)) return;
  const { violationsOf, detailsOf } = await standards();
  const violations = violationsOf(object!, enforced);
  if (violations.length === 0) return;
  const reason = `violates PodSecurity "${textOf(enforced)}": ${detailsOf(violations)}`;
  throw new ForbiddenError({ group: '', resource: 'pods', name: object!.metadata.name }, reason);
}

/** Adds violations to the audit event, if auditing is enabled. */
async function auditViolations({ originator }: AdmissionRequest, pod: object | undefined, audited: LevelVersion) {
  if (!pod || isPrivileged(audited) || !originator.annotate) return;
  const { violationsOf, detailsOf } = await standards();
  const violations = violationsOf(pod, audited);
  if (violations.length === 0) return;
  const reason = `would violate PodSecurity "${textOf(audited)}": ${detailsOf(violations)}`;
  originator.annotate(`${PREFIX}audit-violations`, reason);
}

/** Skipped for originators that receive no warnings, such as controllers. */
async function warnAboutViolations(
  { originator, warnings }: AdmissionRequest,
  pod: object | undefined,
  wanted: LevelVersion,
) {
  if (!pod || isPrivileged(wanted) || !originator.warnings) return;
  const { violationsOf, detailsOf } = await standards();
  const violations = violationsOf(pod, wanted);
  if (violations.length > 0) warnings.push(`would violate PodSecurity "${textOf(wanted)}": ${detailsOf(violations)}`);
}
