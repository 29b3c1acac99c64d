/** Defaults of Pods and pod templates, as pkg/apis/core/v1/defaults.go sets them. All in place, all idempotent. */
import type {
  IContainer,
  IEnvVar,
  IHTTPGetAction,
  ILifecycle,
  IPodSpec,
  IPodStatus,
  IProbe,
} from '../../api/core-v1.js';
import type { Input } from '../input.js';
import { pullPolicyOf } from './pod-image-pull-policy.js';
import { canonicalizeResources, defaultRequestsFromLimits } from './pod-resource-defaults.js';
import { defaultVolume } from './pod-volume-defaults.js';

function defaultHttpGet(action: Input<IHTTPGetAction>): void {
  if (!action.path) action.path = '/';
  if (!action.scheme) action.scheme = 'HTTP';
}

function defaultProbe(probe: Input<IProbe>): void {
  if (!probe.timeoutSeconds) probe.timeoutSeconds = 1;
  if (!probe.periodSeconds) probe.periodSeconds = 10;
  if (!probe.successThreshold) probe.successThreshold = 1;
  if (!probe.failureThreshold) probe.failureThreshold = 3;
  if (probe.httpGet) defaultHttpGet(probe.httpGet);
  if (probe.grpc) probe.grpc.service ??= '';
}

/** Drops `lifecycle.stopSignal`, as Kubernetes does because the feature is alpha. */
function dropStopSignal(container: Input<IContainer>): void {
  const { stopSignal: _, ...kept } = container.lifecycle ?? {};
  if (Object.keys(kept).length > 0) container.lifecycle = kept;
  else delete container.lifecycle;
}

function defaultLifecycle(lifecycle: Input<ILifecycle>): void {
  if (lifecycle.postStart?.httpGet) defaultHttpGet(lifecycle.postStart.httpGet);
  if (lifecycle.preStop?.httpGet) defaultHttpGet(lifecycle.preStop.httpGet);
}

function defaultEnv(env: readonly Input<IEnvVar>[]): void {
  for (const { valueFrom } of env) {
    if (!valueFrom) continue;
    if (valueFrom.fieldRef) valueFrom.fieldRef.apiVersion ||= 'v1';
    if (valueFrom.resourceFieldRef) valueFrom.resourceFieldRef.divisor ??= '0';
    if (valueFrom.fileKeyRef) valueFrom.fileKeyRef.optional ??= false;
  }
}

/** The defaults of containers, init containers and ephemeral containers. */
function defaultContainer(container: Input<IContainer>): void {
  if (!container.imagePullPolicy) container.imagePullPolicy = pullPolicyOf(container.image);
  if (!container.terminationMessagePath) container.terminationMessagePath = '/dev/termination-log';
  if (!container.terminationMessagePolicy) container.terminationMessagePolicy = 'File';
  if (container.resources) canonicalizeResources(container.resources);
  else container.resources = {};
  if (container.ports) for (const port of container.ports) if (!port.protocol) port.protocol = 'TCP';
  if (container.env) defaultEnv(container.env);
  if (container.livenessProbe) defaultProbe(container.livenessProbe);
  if (container.readinessProbe) defaultProbe(container.readinessProbe);
  if (container.startupProbe) defaultProbe(container.startupProbe);
  if (container.lifecycle?.stopSignal !== undefined) dropStopSignal(container);
  if (container.lifecycle) defaultLifecycle(container.lifecycle);
  const context = container.securityContext;
  if (context && context.procMount === '') context.procMount = 'Default';
}

/** Keeps the deprecated `serviceAccount` equal to `serviceAccountName`. */
function mirrorServiceAccount(spec: Input<IPodSpec>): void {
  if (!spec.serviceAccountName && spec.serviceAccount) spec.serviceAccountName = spec.serviceAccount;
  if (spec.serviceAccountName && spec.serviceAccount !== spec.serviceAccountName) {
    spec.serviceAccount = spec.serviceAccountName;
  }
}

/** The defaults common to Pods and pod templates. */
function defaultPodSpec(spec: Input<IPodSpec>): void {
  if (!spec.dnsPolicy) spec.dnsPolicy = 'ClusterFirst';
  if (!spec.restartPolicy) spec.restartPolicy = 'Always';
  spec.securityContext ??= {};
  spec.terminationGracePeriodSeconds ??= 30;
  if (!spec.schedulerName) spec.schedulerName = 'default-scheduler';
  mirrorServiceAccount(spec);
  if (spec.volumes) for (const volume of spec.volumes) defaultVolume(volume);
  if (spec.containers) for (const container of spec.containers) defaultContainer(container);
  if (spec.initContainers) for (const container of spec.initContainers) defaultContainer(container);
  if (spec.ephemeralContainers) for (const container of spec.ephemeralContainers) defaultContainer(container);
  if (spec.overhead) canonicalizeResources({ limits: spec.overhead });
  if (spec.resources) canonicalizeResources(spec.resources);
}

function defaultHostPorts(containers: readonly Input<IContainer>[] | undefined): void {
  for (const { ports } of containers ?? []) {
    if (ports) for (const port of ports) port.hostPort ||= port.containerPort;
  }
}

/** Keeps `podIP` equal to the first of `podIPs`. If they differ, `podIP` wins. */
export function mirrorAddresses(pod: { status?: Input<IPodStatus> }): void {
  const { podIP, podIPs } = pod.status ?? {};
  const first = podIPs?.[0]?.ip;
  if (podIP && first !== podIP) pod.status = { ...pod.status, podIPs: [{ ip: podIP }] };
  else if (first && !podIP) pod.status = { ...pod.status, podIP: first };
}

/**
 * Includes the defaults that apply only to Pods. Templates don't get them, so that they don't appear in every workload.
 */
export function defaultPod(pod: { spec?: Input<IPodSpec>; status?: Input<IPodStatus> }): void {
  pod.spec ??= {};
  const { spec } = pod;
  defaultPodSpec(spec);
  if (spec.containers) for (const { resources } of spec.containers) if (resources) defaultRequestsFromLimits(resources);
  if (spec.initContainers) {
    for (const { resources } of spec.initContainers) if (resources) defaultRequestsFromLimits(resources);
  }
  spec.enableServiceLinks ??= true;
  if (spec.terminationGracePeriodSeconds! < 0) spec.terminationGracePeriodSeconds = 1;
  mirrorAddresses(pod);
  if (spec.hostNetwork) {
    defaultHostPorts(spec.containers);
    defaultHostPorts(spec.initContainers);
  }
}

/** The defaults of the `spec.template` of a workload. */
export function defaultPodTemplate(template: { metadata?: object; spec?: Input<IPodSpec> }): void {
  template.metadata ??= {};
  template.spec ??= {};
  defaultPodSpec(template.spec);
}
