/** Finds the Ingresses that cannot serve their hosts. */
import { assessIngress } from '../../../health/route-health.js';
import {
  classNameOf,
  explainUnservedIngress,
  hasAddress,
  ingressEvidenceOf,
  ownClassesOf,
  UNSERVED_REASONS,
} from '../../../networking/trace/unserved-ingress.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import type { IIngressBackend } from '../../../schemas/api/networking-v1.js';
import { type HostClaim, hostClaimOf, ingressSpecOf, takesHostOf } from '../../../schemas/domains/host-claims.js';
import { CLUSTER_ISSUER, ENABLE_ADVICE } from '../../../schemas/domains/issuance.js';
import { type KubeObject, keyOf, type Secret, type Service } from '../../../schemas/meta/object.js';
import { stackOf } from '../../../schemas/stacks/stack-labels.js';
import { parseCertificate } from './cluster-findings.js';
import { asSentence, type Finding, type ListLookup, SECOND, timeOr } from './finding.js';
import { isForMembers } from './member-workload-findings.js';

export const INGRESSES = 'ingresses.networking.k8s.io';
/** An Ingress is usually applied together with what it refers to. */
const GRACE_MS = 15 * SECOND;
/** Another controller may be installed at the same time, and must start first. */
const OTHER_CLASS_GRACE_MS = 45 * SECOND;
const CLASSES = 'ingressclasses.networking.k8s.io';
/** AWS's controller reads such a backend from an annotation. */
const NO_SERVICE_PORT = 'use-annotation';

function findMissingBackend(
  ingress: KubeObject,
  { name, port = {} }: NonNullable<IIngressBackend['service']>,
): Finding[] {
  if (port.name === NO_SERVICE_PORT) return [];
  const key = keyOf(ingress.metadata.namespace, name);
  const common = { reason: 'IngressBackendMissing', sinceMs: timeOr(ingress), graceMs: GRACE_MS } as const;
  return [
    {
      ...common,
      cause: `Its Service ${name} does not exist, so requests get 503.`,
      advice: "Create the Service, or correct the backend's name.",
      unless: async (lookup) => (await lookup('services', key)) !== undefined || isForMembers(ingress, lookup),
    },
    {
      ...common,
      cause: `Its Service ${name} has no TCP port ${port.name || port.number}, so requests get 503.`,
      advice: "Use the Service's port in the backend, not the container's.",
      async unless(lookup) {
        const { spec } = ((await lookup('services', key)) ?? {}) as Partial<Service>;
        if (!spec || spec.type === 'ExternalName') return true;
        const tcp = (spec.ports ?? []).filter(({ protocol = 'TCP' }) => protocol === 'TCP');
        return tcp.some((one) => (port.name ? one.name === port.name : one.port === port.number));
      },
    },
  ];
}

/** Once a Certificate exists, it reports its own problems. */
function findUnrequestedCertificate(ingress: KubeObject, secretName: string): Finding {
  const key = keyOf(ingress.metadata.namespace, secretName);
  return {
    reason: 'CertificateNotIssued',
    sinceMs: timeOr(ingress),
    graceMs: GRACE_MS,
    cause: `Nothing issues its certificate ${secretName}: cert-manager is not installed, does not run, or rejects the Ingress.`,
    advice: ENABLE_ADVICE,
    unless: async (lookup) =>
      ((await lookup('certificates.cert-manager.io', key)) ?? (await lookup('secrets', key))) !== undefined ||
      isForMembers(ingress, lookup),
  };
}

/** Only for stacks, because the clients of another Ingress may pin its certificate. */
function findWrongCertificate(ingress: KubeObject, secretName: string, host: string): Finding {
  return {
    reason: 'CertificateNotIssued',
    sinceMs: timeOr(ingress),
    graceMs: GRACE_MS,
    cause: `The certificate in the Secret ${secretName} is not for ${host}.`,
    advice: 'Replace the Secret with a certificate for that name.',
    async unless(lookup) {
      const secret = (await lookup('secrets', keyOf(ingress.metadata.namespace, secretName))) as Secret | undefined;
      const certificate = parseCertificate(secret?.data?.['tls.crt'] ?? '');
      return !certificate || certificate.checkHost(host) !== undefined;
    },
  };
}

const claims = new WeakMap<CacheEntry, HostClaim>();

function claimOf(entry: CacheEntry): HostClaim {
  if (!claims.has(entry)) claims.set(entry, hostClaimOf(entry.object));
  return claims.get(entry)!;
}

/** It has no grace period, because `stack deploy` relies on it if the user cannot list other namespaces. */
function findTakenDomain(ingress: KubeObject): Finding {
  const own = hostClaimOf(ingress);
  return {
    reason: 'DomainTaken',
    sinceMs: timeOr(ingress),
    cause: `An older Ingress serves ${own.hosts.join(', ')}, so this one gets no requests.`,
    event: { reasons: ['PathTaken'] },
    advice: 'Remove the domain from one of them.',
    unless: async (lookup, list) =>
      !(await list(INGRESSES)).some((other) => takesHostOf(claimOf(other), own)) || isForMembers(ingress, lookup),
  };
}

const addressedClasses = new WeakMap<CacheEntry, string | undefined>();

const addressedClassOf = ({ object }: CacheEntry): string | undefined =>
  hasAddress(object) ? classNameOf(object) : undefined;

/** By search and class, because the evidence is the same for all Ingresses of a class that have no address. */
const unservedReasons = new WeakMap<ListLookup, Map<string, Promise<string | undefined>>>();

const findUnservedReason = (ingress: KubeObject, list: ListLookup): Promise<string | undefined> =>
  unservedReasons
    .getOrInsertComputed(list, () => new Map())
    .getOrInsertComputed(classNameOf(ingress), () => assessClassOf(ingress, list));

async function assessClassOf(ingress: KubeObject, list: ListLookup): Promise<string | undefined> {
  const classes = (await list(CLASSES)).map(({ object }) => object);
  const className = classNameOf(ingress);
  if (ownClassesOf(classes).has(className)) return undefined;
  const hasServedSibling = (await list(INGRESSES)).some(
    (other) => addressedClasses.getOrInsertComputed(other, addressedClassOf) === className,
  );
  const running = (await list('pods')).filter(({ fields }) => fields?.['status.phase'] === 'Running');
  const podLabels = running.map(({ labels }) => labels ?? {});
  return assessIngress(ingressEvidenceOf(ingress, { classes, hasServedSibling, podLabels })).reason;
}

function findUnserved(ingress: KubeObject): Finding[] {
  if (hasAddress(ingress)) return [];
  const className = classNameOf(ingress);
  const common = { reason: 'IngressNotServed', sinceMs: timeOr(ingress) } as const;
  const withoutClasses: Finding = {
    ...common,
    graceMs: GRACE_MS,
    cause: 'Nothing serves it: the cluster has no IngressClass.',
    advice: 'Start Troupe with --edge on, or install an ingress controller.',
    unless: async (lookup, list) =>
      (await list(CLASSES)).length > 0 ||
      (await findUnservedReason(ingress, list)) === 'OtherController' ||
      isForMembers(ingress, lookup),
  };
  const ofOtherClass = UNSERVED_REASONS.map((reason): Finding => {
    const { says, remedy } = explainUnservedIngress(reason, className);
    return {
      ...common,
      graceMs: OTHER_CLASS_GRACE_MS,
      cause: `Nothing serves it: ${says}.`,
      advice: asSentence(remedy),
      command: 'kubectl get ingressclasses',
      unless: async (lookup, list) =>
        (await findUnservedReason(ingress, list)) !== reason || isForMembers(ingress, lookup),
    };
  });
  return [withoutClasses, ...ofOtherClass];
}

export function findInIngress(ingress: KubeObject): Finding[] {
  const { defaultBackend, rules = [], tls = [] } = ingressSpecOf(ingress);
  const { annotations = {}, deletionTimestamp } = ingress.metadata;
  if (deletionTimestamp) return [];
  const backends = [defaultBackend, ...rules.flatMap(({ http }) => http?.paths.map(({ backend }) => backend))];
  const services = new Map(backends.flatMap((one) => one?.service ?? []).map((one) => [JSON.stringify(one), one]));
  const requested = (annotations[CLUSTER_ISSUER] ?? annotations['cert-manager.io/issuer']) ? tls : [];
  return [
    ...findUnserved(ingress),
    ...[...services.values()].flatMap((service) => findMissingBackend(ingress, service)),
    ...requested.flatMap(({ secretName }) => (secretName ? findUnrequestedCertificate(ingress, secretName) : [])),
    ...(stackOf(ingress) ? tls : []).flatMap(({ secretName, hosts = [] }) =>
      secretName ? hosts.map((host) => findWrongCertificate(ingress, secretName, host)) : [],
    ),
    ...(stackOf(ingress) ? [findTakenDomain(ingress)] : []),
  ];
}
