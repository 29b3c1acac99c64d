/** Validates that a Service's cluster IPs, IP families and IP family policy are consistent. */
import type { FieldError } from '../../errors.js';
import { duplicate, invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { familyOf, looseIp } from './ip-rules.js';
import { isHeadless, NO_ADDRESS, type ServiceSpec } from './service-spec.js';

const IPS = 'spec.clusterIPs';
const FAMILIES = 'spec.ipFamilies';
const POLICY = 'spec.ipFamilyPolicy';
const SUPPORTED_FAMILIES = ['IPv4', 'IPv6'];
const SUPPORTED_POLICIES = ['PreferDualStack', 'RequireDualStack', 'SingleStack'];
const ONCE_SET = 'may not change once set';

function checkBothFields(errors: FieldError[], { clusterIP, clusterIPs = [] }: ServiceSpec): void {
  if (clusterIP) {
    if (clusterIPs.length === 0) errors.push(required(IPS));
    else if (clusterIPs[0] !== clusterIP) errors.push(invalid(IPS, clusterIPs, 'first value must match `clusterIP`'));
  } else if (clusterIPs.length > 0) {
    errors.push(invalid(IPS, clusterIPs, 'must be empty when `clusterIP` is not specified'));
  }
}

function checkFamilies(errors: FieldError[], { ipFamilies = [], ipFamilyPolicy }: ServiceSpec): void {
  const seen = new Set<string>();
  for (const [i, family] of ipFamilies.entries()) {
    if (!SUPPORTED_FAMILIES.includes(family))
      errors.push(notSupported(`${FAMILIES}[${i}]`, family, SUPPORTED_FAMILIES));
    if (seen.has(family)) errors.push(duplicate(`${FAMILIES}[${i}]`, family));
    seen.add(family);
  }
  if (ipFamilyPolicy !== undefined && !SUPPORTED_POLICIES.includes(ipFamilyPolicy)) {
    errors.push(notSupported(POLICY, ipFamilyPolicy, SUPPORTED_POLICIES));
  }
}

/** Returns whether all entries are valid, so that they can be checked together. */
function checkEach(errors: FieldError[], clusterIPs: readonly string[]): boolean {
  const before = errors.length;
  for (const [i, ip] of clusterIPs.entries()) {
    if (i > 0 || ip !== NO_ADDRESS) pushInvalid(errors, `${IPS}[${i}]`, ip, looseIp(ip));
    else if (clusterIPs.length > 1)
      errors.push(invalid(IPS, clusterIPs, `'${NO_ADDRESS}' must be the first and only value`));
  }
  const areGood = errors.length === before;
  if (clusterIPs.length > 2) errors.push(invalid(IPS, clusterIPs, 'may only hold up to 2 values'));
  return areGood;
}

/** Validates the fields of one spec. ExternalName Services have none of these fields. */
export function serviceAddressErrors(spec: ServiceSpec): FieldError[] {
  const errors: FieldError[] = [];
  if (spec.type === 'ExternalName') return errors;
  const { clusterIPs = [], ipFamilies = [] } = spec;
  checkBothFields(errors, spec);
  checkFamilies(errors, spec);
  if (!checkEach(errors, clusterIPs)) return errors;
  if (clusterIPs.length > 1 && new Set(clusterIPs.map(familyOf)).size < 2) {
    errors.push(invalid(IPS, clusterIPs, 'may specify no more than one IP for each IP family'));
  }
  if (isHeadless(spec)) return errors;
  for (const [i, ip] of clusterIPs.entries()) {
    const wanted = ipFamilies[i];
    if (!wanted || !SUPPORTED_FAMILIES.includes(wanted) || wanted === familyOf(ip)) continue;
    errors.push(invalid(`${IPS}[${i}]`, ip, `expected an ${wanted} value as indicated by \`ipFamilies[${i}]\``));
  }
  return errors;
}

function checkAddressChange(errors: FieldError[], spec: ServiceSpec, old: ServiceSpec): void {
  const [now, before] = [spec.clusterIPs ?? [], old.clusterIPs ?? []];
  if (now.length === before.length) {
    for (const [i, ip] of before.entries()) if (ip !== now[i]) errors.push(invalid(`${IPS}[${i}]`, now, ONCE_SET));
    return;
  }
  if (now.length === 0) errors.push(invalid(`${IPS}[0]`, now, 'primary clusterIP can not be unset'));
  else if (before.length > 0 && now[0] !== before[0]) errors.push(invalid(`${IPS}[0]`, now, ONCE_SET));
  if (now.length === 1 && before.length > 1 && spec.ipFamilyPolicy !== 'SingleStack') {
    const reason = "must be set to 'SingleStack' when releasing the secondary clusterIP";
    errors.push(invalid(POLICY, spec.ipFamilyPolicy, reason));
  }
}

function checkFamilyChange(errors: FieldError[], spec: ServiceSpec, old: ServiceSpec): void {
  const [now, before] = [spec.ipFamilies ?? [], old.ipFamilies ?? []];
  const path = `${FAMILIES}[0]`;
  if (now.length === before.length) {
    for (const [i, family] of before.entries()) if (family !== now[i]) errors.push(invalid(path, now, ONCE_SET));
    return;
  }
  if (now.length < before.length && !spec.clusterIPs?.length) {
    errors.push(invalid(path, now, 'primary ipFamily can not be unset'));
  }
  if (now.length > 0 && before.length > 0 && now[0] !== before[0]) {
    errors.push(invalid(path, spec.clusterIPs ?? [], ONCE_SET));
  }
  if (now.length === 1 && before.length > 1 && spec.ipFamilyPolicy !== 'SingleStack') {
    const reason = "must be set to 'SingleStack' when releasing the secondary ipFamily";
    errors.push(invalid(POLICY, spec.ipFamilyPolicy, reason));
  }
}

/**
 * The secondary address can be added or removed. The primary one is immutable, unless the type changes to or from
 * ExternalName.
 */
export function serviceAddressChangeErrors(spec: ServiceSpec, old: ServiceSpec): FieldError[] {
  const errors: FieldError[] = [];
  if (spec.type === 'ExternalName' || old.type === 'ExternalName') return errors;
  const [isNone, wasNone] = [isHeadless(spec), isHeadless(old)];
  if (!isNone || !wasNone) checkAddressChange(errors, spec, old);
  if (!isNone && !wasNone) checkFamilyChange(errors, spec, old);
  return errors;
}
