/** Selects the BackendTLSPolicy for each Service port, and computes the status of each policy. */
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { BackendTls } from '../proxy/backend-pool.js';
import { isHostName } from '../proxy/safe-strings.js';
import {
  type ConditionCause,
  GATEWAY_GROUP,
  type GatewayCondition,
  type PolicyItem,
} from '../../schemas/messages/gateway-objects.js';
import { byAge, type GatewaySources, namespaceOf } from './gateway-sources.js';
import { conditionUnless } from './route-conditions.js';
import { rejectTlsOptions } from './tls-options.js';
import { type ResolvedCaBundle, resolveCaBundle } from './ca-bundle-refs.js';

export interface PolicyStatus {
  /** The Gateways that route to one of the policy's Services. */
  readonly gateways: readonly ObjectKey[];
  readonly conditions: readonly GatewayCondition[];
}

interface Policy {
  readonly item: PolicyItem;
  readonly authorities: ResolvedCaBundle;
  readonly invalid: ConditionCause | undefined;
  readonly missingTarget: ConditionCause | undefined;
  readonly gateways: Set<ObjectKey>;
  /** An older policy has one of the same targets. */
  isConflicted: boolean;
}

export class BackendPolicies {
  readonly #policies = new Map<ObjectKey, Policy>();
  /** Keyed by `namespace/service`, or by `namespace/service:port`, which takes precedence. */
  readonly #byTarget = new Map<string, Policy>();
  readonly #byService = new Map<ObjectKey, Policy[]>();

  constructor(sources: GatewaySources) {
    for (const [key, item] of [...sources.policies].sort(byAge)) {
      const namespace = namespaceOf(key);
      const from = { group: GATEWAY_GROUP, kind: 'BackendTLSPolicy', namespace };
      const authorities = resolveCaBundle(sources, from, item.validation.caCertificateRefs);
      const [invalid, missingTarget] = [validatePolicy(item, authorities), findMissingPort(sources, namespace, item)];
      const policy: Policy = { item, authorities, invalid, missingTarget, gateways: new Set(), isConflicted: false };
      this.#policies.set(key, policy);
      for (const { group = '', kind, name, sectionName } of item.targetRefs)
        if (group === '' && kind === 'Service') this.#addTarget(policy, `${namespace}/${name}`, sectionName);
    }
  }

  #addTarget(policy: Policy, service: ObjectKey, port: string | undefined): void {
    const target = port === undefined ? service : `${service}:${port}`;
    if (this.#byTarget.has(target)) policy.isConflicted = true;
    else this.#byTarget.set(target, policy);
    this.#byService.set(service, [...(this.#byService.get(service) ?? []), policy]);
  }

  /** Returns undefined if no policy applies, and `invalid` if the policy cannot be used to verify endpoints. */
  trustOf(service: ObjectKey, port: string): BackendTls | 'invalid' | undefined {
    const policy = this.#byTarget.get(`${service}:${port}`) ?? this.#byTarget.get(service);
    if (!policy) return undefined;
    const { hostname, subjectAltNames = [] } = policy.item.validation;
    if (policy.invalid) return 'invalid';
    const names = subjectAltNames.map(({ type, hostname: host = '', uri = '' }) =>
      type === 'URI' ? ({ kind: 'uri', value: uri } as const) : ({ kind: 'host', value: host } as const),
    );
    return {
      name: hostname,
      ...(policy.authorities.pem && { authorities: policy.authorities.pem }),
      ...(names.length > 0 && { names }),
    };
  }

  /** Records that a route of the Gateway targets the Service. */
  recordGateway(service: ObjectKey, gateway: ObjectKey): void {
    for (const { gateways } of this.#byService.get(service) ?? []) gateways.add(gateway);
  }

  get statuses(): ReadonlyMap<ObjectKey, PolicyStatus> {
    return new Map(
      Array.from(this.#policies, ([key, policy]) => [
        key,
        { gateways: [...policy.gateways], conditions: conditionsOf(policy) },
      ]),
    );
  }
}

function validatePolicy(
  { validation, options }: PolicyItem,
  { pem, flaw }: ResolvedCaBundle,
): ConditionCause | undefined {
  const { hostname, wellKnownCACertificates: wellKnown } = validation;
  if (!isHostName(hostname)) return { reason: 'Invalid', message: 'validation.hostname is not a valid hostname' };
  if (wellKnown && wellKnown !== 'System')
    return { reason: 'Invalid', message: `wellKnownCACertificates ${wellKnown} is not supported; use System` };
  if (pem || wellKnown) return rejectTlsOptions('spec.options', options, 'Invalid');
  return { reason: 'NoValidCACertificate', message: flaw?.message ?? 'the policy specifies no CA certificate' };
}

/** A misspelled port name would otherwise leave the connections unencrypted while the policy looks accepted. */
function findMissingPort(
  { services }: GatewaySources,
  namespace: string,
  policy: PolicyItem,
): ConditionCause | undefined {
  const target = policy.targetRefs.find(
    ({ kind, name, sectionName }) =>
      kind === 'Service' &&
      sectionName !== undefined &&
      services.get(`${namespace}/${name}`)?.ports.every((port) => port.name !== sectionName),
  );
  return (
    target && { reason: 'TargetNotFound', message: `Service ${target.name} has no port named ${target.sectionName}` }
  );
}

function conditionsOf({ isConflicted, invalid, missingTarget, authorities: { flaw } }: Policy): GatewayCondition[] {
  const conflict = { reason: 'Conflicted', message: 'an older BackendTLSPolicy has the same target' };
  const unresolved = flaw && {
    reason: flaw.kind === 'kind' ? 'InvalidKind' : 'InvalidCACertificateRef',
    message: flaw.message,
  };
  return [
    conditionUnless('Accepted', isConflicted ? conflict : (invalid ?? missingTarget)),
    conditionUnless('ResolvedRefs', unresolved),
  ];
}
