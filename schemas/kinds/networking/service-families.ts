/** Determines a Service's IP families from its spec, its previous spec and the cluster's configuration. */
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { invalid } from '../../meta/field-errors.js';
import type { IpFamily } from '../../go/ip-address.js';
import { familyOf } from './ip-rules.js';
import { serviceAddressErrors } from './service-address-rules.js';
import { hasAddress, isHeadless, NO_ADDRESS, type ServiceSpec } from './service-spec.js';

const POLICY = 'spec.ipFamilyPolicy';

const sameAddresses = (spec: ServiceSpec, old: ServiceSpec) => deepEqual(spec.clusterIPs ?? [], old.clusterIPs ?? []);
const sameFamilies = (spec: ServiceSpec, old: ServiceSpec) => deepEqual(spec.ipFamilies ?? [], old.ipFamilies ?? []);
const isFewer = (now: readonly string[] = [], before: readonly string[] = []) =>
  now.length > 0 && now.length < before.length;

/** A PreferDualStack Service keeps its current families, even if the cluster has since gained or lost a family. */
export function keepsPreference(spec: ServiceSpec, old: ServiceSpec | undefined): boolean {
  const prefers = ({ ipFamilyPolicy }: ServiceSpec) => ipFamilyPolicy === 'PreferDualStack';
  if (!old?.clusterIPs?.length || spec.type !== old.type || !prefers(spec) || !prefers(old)) return false;
  return sameAddresses(spec, old) && sameFamilies(spec, old);
}

function policyOf(spec: ServiceSpec, old: ServiceSpec | undefined): ServiceSpec['ipFamilyPolicy'] {
  if (old?.ipFamilyPolicy) return old.ipFamilyPolicy;
  return isHeadlessWithoutSelector(spec) ? 'RequireDualStack' : 'SingleStack';
}

/** For a headless Service without a selector, the IP families depend only on its manually managed endpoints. */
const isHeadlessWithoutSelector = (spec: ServiceSpec) =>
  spec.clusterIP === NO_ADDRESS && Object.keys(spec.selector ?? {}).length === 0;

function downgradeToSingleStack(errors: FieldError[], spec: ServiceSpec, old: ServiceSpec): void {
  if (spec.ipFamilyPolicy === 'SingleStack') {
    if (sameAddresses(spec, old) && spec.clusterIPs) spec.clusterIPs = spec.clusterIPs.slice(0, 1);
    if (sameFamilies(spec, old) && spec.ipFamilies) spec.ipFamilies = spec.ipFamilies.slice(0, 1);
    return;
  }
  const { ipFamilyPolicy: policy } = spec;
  if (isFewer(spec.clusterIPs, old.clusterIPs)) {
    errors.push(invalid(POLICY, policy, "must be 'SingleStack' to release the secondary cluster IP"));
  }
  if (isFewer(spec.ipFamilies, old.ipFamilies)) {
    errors.push(invalid(POLICY, policy, "must be 'SingleStack' to release the secondary IP family"));
  }
}

function checkSingle(errors: FieldError[], { ipFamilyPolicy, clusterIPs, ipFamilies }: ServiceSpec): void {
  if (ipFamilyPolicy !== 'SingleStack') return;
  const rule = "must be 'RequireDualStack' or 'PreferDualStack' when multiple";
  if (clusterIPs?.length === 2) errors.push(invalid(POLICY, ipFamilyPolicy, `${rule} cluster IPs are specified`));
  if (ipFamilies?.length === 2) errors.push(invalid(POLICY, ipFamilyPolicy, `${rule} IP families are specified`));
}

/** A requested cluster IP implies its family. */
function inferFamilies(errors: FieldError[], spec: ServiceSpec, cluster: readonly IpFamily[]): void {
  if (isHeadless(spec)) return;
  const families = [...(spec.ipFamilies ?? [])];
  for (const [i, ip] of (spec.clusterIPs ?? []).entries()) {
    if (i < families.length) continue;
    const family = familyOf(ip);
    if (cluster.includes(family)) families.push(family);
    else errors.push(invalid(`spec.clusterIPs[${i}]`, spec.clusterIPs, `${family} is not configured on this cluster`));
  }
  if (families.length > 0) spec.ipFamilies = families;
}

function checkCluster(errors: FieldError[], spec: ServiceSpec, cluster: readonly IpFamily[]): void {
  if (spec.ipFamilyPolicy === 'RequireDualStack' && cluster.length < 2) {
    errors.push(invalid(POLICY, spec.ipFamilyPolicy, 'this cluster is not configured for dual-stack services'));
  }
  for (const [i, family] of (spec.ipFamilies ?? []).entries()) {
    if (!(cluster as readonly string[]).includes(family)) {
      errors.push(invalid(`spec.ipFamilies[${i}]`, family, 'not configured on this cluster'));
    }
  }
}

/**
 * Fills in `ipFamilyPolicy` and `ipFamilies` in place, and returns the errors that Kubernetes reports before all
 * others. `cluster` lists the families of the cluster's Service CIDRs, primary first. `old` is undefined for a create.
 */
export function resolveIpFamilies(
  spec: ServiceSpec,
  old: ServiceSpec | undefined,
  cluster: readonly IpFamily[],
): FieldError[] {
  if (!hasAddress(spec) || keepsPreference(spec, old)) return [];
  spec.ipFamilyPolicy ??= policyOf(spec, old);
  const errors = serviceAddressErrors(spec);
  if (errors.length > 0) return errors;
  if (old) downgradeToSingleStack(errors, spec, old);
  checkSingle(errors, spec);
  inferFamilies(errors, spec, cluster);
  if (errors.length > 0) return errors;
  const open = isHeadlessWithoutSelector(spec);
  if (!open) checkCluster(errors, spec, cluster);
  if (errors.length > 0) return errors;
  const families = spec.ipFamilies?.length ? spec.ipFamilies : cluster.slice(0, 1);
  const wantsBoth = spec.ipFamilyPolicy !== 'SingleStack' && (open || cluster.length === 2);
  const other = families[0] === 'IPv4' ? 'IPv6' : 'IPv4';
  spec.ipFamilies = wantsBoth && families.length === 1 ? [...families, other] : [...families];
  return errors;
}
