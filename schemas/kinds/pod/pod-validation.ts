/** Validation of PodSpecs, Pods and pod templates, with Kubernetes' order and messages (pkg/apis/core/validation). */
import type {
  IContainer,
  IPodReadinessGate,
  IPodResourceClaim,
  IPodSpec,
  IPodTemplateSpec,
  IVolume,
} from '../../api/core-v1.js';
import type { FieldError } from '../../errors.js';
import { forbidden, invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { asGoStruct, type GoStruct } from '../../meta/go-struct.js';
import { validateLabels } from '../../meta/label-selector.js';
import { validateAnnotations, validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Label, dns1123Subdomain, qualifiedName, rangeMessage } from '../../meta/names.js';
import type { Input, PodInput } from '../input.js';
import { checkPodAnnotations } from './pod-annotations.js';
import { checkContainers, checkEphemeralContainers, checkImageSpace, checkInitContainers } from './pod-containers.js';
import { checkDns, checkHostAliases } from './pod-dns.js';
import { checkFileVolumes } from './pod-environment.js';
import { checkEnum, checkLabel, checkSubdomain, type Errors, INT32_MAX, type PodScope } from './pod-field-rules.js';
import { METADATA, type Path, SPEC } from './pod-path.js';
import { checkOverhead, checkPodResources } from './pod-resources.js';
import { checkAffinity, checkSchedulingGates, checkTolerations, checkTopologySpread } from './pod-scheduling.js';
import { checkHostUsers, checkPodSecurityContext } from './pod-security.js';
import { checkVolumes } from './pod-volumes.js';
import { checkHostProcess, checkOs } from './pod-windows.js';

const RESTART_POLICIES: readonly string[] = ['Always', 'OnFailure', 'Never'];
const DNS_POLICIES: readonly string[] = ['ClusterFirstWithHostNet', 'ClusterFirst', 'Default', 'None'];
const HOSTNAME_OVERRIDE_MAX = 64;
const CLAIM_SOURCES = 'must specify one of: `resourceClaimName`, `resourceClaimTemplateName`';
const CLAIM: GoStruct = { Name: '', ResourceClaimName: null, ResourceClaimTemplateName: null };
const NO_NAMES: readonly string[] = [];

function checkResourceClaims(
  errors: Errors,
  path: Path,
  claims: readonly Input<IPodResourceClaim>[],
): readonly string[] {
  const names: string[] = [];
  claims.forEach((claim, i) => {
    const at = path.index(i);
    if (!claim.name) errors.push(required(at.child('name')));
    else if (names.includes(claim.name)) {
      errors.push({ reason: 'FieldValueDuplicate', field: `${at}.name`, message: `Duplicate value: "${claim.name}"` });
    } else pushInvalid(errors, at.child('name'), claim.name, dns1123Label(claim.name));
    if (claim.name && !names.includes(claim.name)) names.push(claim.name);
    const { resourceClaimName: direct, resourceClaimTemplateName: template } = claim;
    if (direct !== undefined && template !== undefined) {
      const reason = 'at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified';
      errors.push(invalid(at, asGoStruct(claim, CLAIM), reason));
    } else if (direct === undefined && template === undefined) {
      errors.push(invalid(at, asGoStruct(claim, CLAIM), CLAIM_SOURCES));
    }
    if (direct !== undefined) checkSubdomain(errors, at, 'resourceClaimName', direct);
    if (template !== undefined) checkSubdomain(errors, at, 'resourceClaimTemplateName', template);
  });
  return names;
}

/**
 * With hostNetwork, each hostPort must equal its containerPort. Templates may omit it, because pod defaulting sets it.
 */
function checkHostNetworkPorts(
  errors: Errors,
  path: Path,
  containers: readonly Input<IContainer>[],
  isPod: boolean,
): void {
  containers.forEach(({ ports }, c) => {
    ports?.forEach(({ hostPort = 0, containerPort = 0 }, i) => {
      if ((!isPod && hostPort === 0) || hostPort === containerPort) return;
      const at = path.index(c).child('ports').index(i).child('hostPort');
      errors.push(invalid(at, hostPort, 'must match `containerPort` when `hostNetwork` is true'));
    });
  });
}

function checkReadinessGates(errors: Errors, path: Path, gates: readonly Input<IPodReadinessGate>[]): void {
  gates.forEach(({ conditionType = '' }, i) => {
    pushInvalid(errors, path.index(i).child('conditionType'), conditionType, qualifiedName(conditionType));
  });
}

function checkNames(errors: Errors, path: Path, spec: Input<IPodSpec>): void {
  if (spec.hostnameOverride !== undefined) checkHostnameOverride(errors, path, spec);
  if (spec.serviceAccountName) checkSubdomain(errors, path, 'serviceAccountName', spec.serviceAccountName);
  if (spec.nodeName) checkSubdomain(errors, path, 'nodeName', spec.nodeName);
  const deadline = spec.activeDeadlineSeconds;
  if (deadline !== undefined && (deadline < 1 || deadline > INT32_MAX)) {
    errors.push(invalid(path.child('activeDeadlineSeconds'), deadline, rangeMessage(1, INT32_MAX)));
  }
  if (spec.hostname) checkLabel(errors, path, 'hostname', spec.hostname);
  if (spec.subdomain) checkLabel(errors, path, 'subdomain', spec.subdomain);
}

function checkHostnameOverride(errors: Errors, path: Path, spec: Input<IPodSpec>): void {
  const { hostnameOverride: name = '' } = spec;
  const at = path.child('hostnameOverride');
  if (spec.setHostnameAsFQDN) errors.push(forbidden(at, 'may not be specified when setHostnameAsFQDN is true'));
  if (spec.hostNetwork) errors.push(forbidden(at, 'may not be specified when hostNetwork is true'));
  if (name.length > HOSTNAME_OVERRIDE_MAX) {
    errors.push({
      reason: 'FieldValueTooLong',
      field: String(at),
      message: `Too long: may not be more than ${HOSTNAME_OVERRIDE_MAX} bytes`,
    });
  }
  pushInvalid(errors, at, name, dns1123Subdomain(name));
}

/** Validates the remaining, rarely used fields, if they are set. */
function checkPlacementAndPriority(errors: Errors, path: Path, spec: Input<IPodSpec>): void {
  if (spec.tolerations) checkTolerations(errors, path.child('tolerations'), spec.tolerations);
  if (spec.hostAliases) checkHostAliases(errors, path.child('hostAliases'), spec.hostAliases);
  if (spec.priorityClassName) checkSubdomain(errors, path, 'priorityClassName', spec.priorityClassName);
  if (spec.runtimeClassName !== undefined) checkSubdomain(errors, path, 'runtimeClassName', spec.runtimeClassName);
  if (spec.preemptionPolicy !== undefined) {
    checkEnum(errors, path, 'preemptionPolicy', spec.preemptionPolicy, ['PreemptLowerPriority', 'Never']);
  }
  if (spec.overhead) checkOverhead(errors, path.child('overhead'), spec.overhead);
  if (spec.os) checkOs(errors, path, spec);
}

function checkSpecMiddle(errors: Errors, path: Path, spec: Input<IPodSpec>, isPod: boolean): void {
  if (spec.hostNetwork) checkHostNetworkPorts(errors, path.child('containers'), spec.containers ?? [], isPod);
  checkEnum(errors, path, 'restartPolicy', spec.restartPolicy, RESTART_POLICIES);
  checkEnum(errors, path, 'dnsPolicy', spec.dnsPolicy, DNS_POLICIES);
  if (spec.nodeSelector) validateLabels(errors, spec.nodeSelector, path.child('nodeSelector'));
  if (spec.securityContext) {
    checkPodSecurityContext(errors, path.child('securityContext'), spec.securityContext, spec);
  }
  if (spec.shareProcessNamespace && spec.hostPID) {
    const reason = 'ShareProcessNamespace and HostPID cannot both be enabled';
    errors.push(invalid(path.child('shareProcessNamespace'), true, reason));
  }
  if (spec.affinity) checkAffinity(errors, path.child('affinity'), spec.affinity);
  if (spec.dnsConfig || spec.dnsPolicy === 'None') {
    checkDns(errors, path.child('dnsConfig'), spec.dnsPolicy, spec.dnsConfig);
  }
  if (spec.readinessGates) checkReadinessGates(errors, path.child('readinessGates'), spec.readinessGates);
  if (spec.schedulingGates) checkSchedulingGates(errors, path.child('schedulingGates'), spec.schedulingGates);
  if (spec.topologySpreadConstraints) {
    checkTopologySpread(errors, path.child('topologySpreadConstraints'), spec.topologySpreadConstraints);
  }
  checkHostProcess(errors, path, spec);
  checkHostUsers(errors, path, spec);
}

/** `podName` is used to name ephemeral volume claims. For templates, it is undefined and `isPod` is false. */
function checkPodSpec(
  errors: Errors,
  path: Path,
  spec: Input<IPodSpec>,
  podName: string | undefined,
  isPod: boolean,
): void {
  if (spec.terminationGracePeriodSeconds === undefined) {
    errors.push(required(path.child('terminationGracePeriodSeconds')));
  }
  const volumes = checkVolumes(errors, path.child('volumes'), spec.volumes, podName);
  const claims = spec.resourceClaims;
  const scope: PodScope = {
    volumes,
    claimNames: claims ? checkResourceClaims(errors, path.child('resourceClaims'), claims) : NO_NAMES,
    gracePeriod: spec.terminationGracePeriodSeconds,
    restartPolicy: spec.restartPolicy,
    hostUsers: spec.hostUsers !== false,
  };
  checkContainers(errors, path.child('containers'), spec.containers, scope);
  if (spec.initContainers) checkInitContainers(errors, path.child('initContainers'), spec, scope);
  if (spec.ephemeralContainers) checkEphemeralContainers(errors, path.child('ephemeralContainers'), spec, scope);
  if (spec.resources) checkPodResources(errors, path.child('resources'), spec, scope);
  checkSpecMiddle(errors, path, spec, isPod);
  checkNames(errors, path, spec);
  checkPlacementAndPriority(errors, path, spec);
  checkFileVolumes(errors, path, spec);
}

/** A projected service account token requires serviceAccountName. */
function checkTokenAccount(errors: Errors, volumes: readonly Input<IVolume>[]): void {
  volumes.forEach(({ projected }, v) => {
    projected?.sources?.forEach((source, s) => {
      if (!source.serviceAccountToken) return;
      const at = SPEC.child('volumes')
        .index(v)
        .child('projected')
        .child('sources')
        .index(s)
        .child('serviceAccountToken');
      errors.push(forbidden(at, 'must not be specified when serviceAccountName is not set'));
    });
  });
}

const RULES = { namespaced: true, nameRule: dns1123Subdomain };
const ANNOTATIONS = METADATA.child('annotations');
const CONTAINERS = SPEC.child('containers');
const INIT_CONTAINERS = SPEC.child('initContainers');

function checkImages(errors: Errors, path: Path, containers: readonly Input<IContainer>[]): void {
  for (let i = 0; i < containers.length; i++) checkImageSpace(errors, path.index(i), containers[i]!);
}

/** Defaults must have been applied. */
export function validatePod(pod: PodInput): FieldError[] {
  const errors = validateObjectMeta(pod.metadata, RULES);
  const spec = pod.spec ?? {};
  if (pod.metadata.annotations) checkPodAnnotations(errors, ANNOTATIONS, pod.metadata.annotations, spec);
  checkPodSpec(errors, SPEC, spec, pod.metadata.name, true);
  if (!spec.serviceAccountName && spec.volumes) checkTokenAccount(errors, spec.volumes);
  if (spec.containers) checkImages(errors, CONTAINERS, spec.containers);
  if (spec.initContainers) checkImages(errors, INIT_CONTAINERS, spec.initContainers);
  return errors;
}

/** The rules that apply only when a pod is created. */
export function validatePodCreate(pod: PodInput): FieldError[] {
  const errors: FieldError[] = [];
  if (pod.spec.ephemeralContainers?.length) {
    errors.push(forbidden(SPEC.child('ephemeralContainers'), 'cannot be set on create'));
  }
  if (pod.spec.nodeName && pod.spec.schedulingGates?.length) {
    errors.push(forbidden(SPEC.child('nodeName'), 'cannot be set until all schedulingGates have been cleared'));
  }
  return errors;
}

/**
 * Validates the template of a workload with long-running pods. `kind` is the workload's name in Kubernetes' message.
 */
export function checkLongRunningTemplate(
  errors: Errors,
  path: Path,
  template: Input<IPodTemplateSpec>,
  kind = 'ReplicaSet',
): void {
  checkPodTemplate(errors, path, template);
  checkLongRunning(errors, path, template, kind);
}

/** Checks that the template's pods always restart and have no deadline. */
export function checkLongRunning(errors: Errors, path: Path, template: Input<IPodTemplateSpec>, kind: string): void {
  const { restartPolicy, activeDeadlineSeconds } = template.spec ?? {};
  const spec = path.child('spec');
  if (restartPolicy && restartPolicy !== 'Always') {
    errors.push(notSupported(spec.child('restartPolicy'), restartPolicy, ['Always']));
  }
  if (activeDeadlineSeconds !== undefined) {
    const reason = `activeDeadlineSeconds in ${kind} is not Supported`;
    errors.push(forbidden(spec.child('activeDeadlineSeconds'), reason));
  }
}

/** Validates any pod template. */
export function checkPodTemplate(errors: Errors, path: Path, template: Input<IPodTemplateSpec>): void {
  const { labels, annotations } = template.metadata ?? {};
  const spec = template.spec ?? {};
  if (labels) validateLabels(errors, labels, path.child('labels'));
  if (annotations) {
    validateAnnotations(errors, annotations, String(path.child('annotations')));
    checkPodAnnotations(errors, path.child('annotations'), annotations, spec);
  }
  checkPodSpec(errors, path.child('spec'), spec, undefined, false);
  if (spec.ephemeralContainers?.length) {
    const reason = 'ephemeral containers not allowed in pod template';
    errors.push(forbidden(path.child('spec').child('ephemeralContainers'), reason));
  }
}
