/** Defaults and validation of `spec.devices` in a ResourceClaim or ResourceClaimTemplate. */
import type {
  IDeviceClaim,
  IDeviceClaimConfiguration,
  IDeviceConstraint,
  IDeviceRequest,
  IDeviceSubRequest,
  IExactDeviceRequest,
} from '../../api/resource-v1.js';
import { invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { dns1123Label } from '../../meta/names.js';
import {
  checkDeviceConfig,
  checkDeviceKey,
  checkDeviceTolerations,
  checkList,
  checkSelectors,
  itself,
} from './device-rules.js';
import { checkLabel, checkSubdomain, type Errors } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';

/** The fields of an exact request or of a subrequest. */
type RequestDetails = Partial<IExactDeviceRequest & IDeviceSubRequest>;
/** The names of a claim's requests, each with the names of its subrequests. */
export type RequestNames = ReadonlyMap<string, readonly string[]>;

/** The limit for each of a claim's requests, constraints, configurations and results. */
export const CLAIM_ITEMS_MAX = 32;
const CHOICES_MAX = 8;
const ONE_OF = 'exactly one of `exactly` or `firstAvailable` is required';
const BAD_REFERENCE =
  "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";

function defaultRequestDetails(request: RequestDetails): void {
  request.allocationMode ??= 'ExactCount';
  if (request.allocationMode === 'ExactCount') request.count ||= 1;
  for (const toleration of request.tolerations ?? []) toleration.operator ||= 'Equal';
}

/** Applies the defaults in place. */
export function defaultDeviceClaim(claim: IDeviceClaim | undefined): void {
  for (const { exactly, firstAvailable } of claim?.requests ?? []) {
    if (exactly) defaultRequestDetails(exactly);
    firstAvailable?.forEach(defaultRequestDetails);
  }
}

function checkCount(
  errors: Errors,
  path: Path,
  { allocationMode: mode = '' as never, count = 0 }: RequestDetails,
): void {
  const at = path.child('count');
  if (mode === 'All') {
    if (count !== 0) errors.push(invalid(at, count, "must not be specified when allocationMode is 'All'"));
  } else if (mode === 'ExactCount') {
    if (count <= 0) errors.push(invalid(at, count, 'must be greater than zero'));
  } else {
    errors.push(notSupported(path.child('allocationMode'), mode, ['All', 'ExactCount']));
  }
}

function checkRequestDetails(errors: Errors, path: Path, request: RequestDetails): void {
  const { deviceClassName } = request;
  if (deviceClassName) checkSubdomain(errors, path, 'deviceClassName', deviceClassName);
  else errors.push(required(path.child('deviceClassName')));
  checkSelectors(errors, path.child('selectors'), request.selectors);
  checkCount(errors, path, request);
  checkDeviceTolerations(errors, path.child('tolerations'), request.tolerations);
}

function checkRequest(
  errors: Errors,
  path: Path,
  { name = '', exactly, firstAvailable }: Partial<IDeviceRequest>,
): void {
  checkLabel(errors, path, 'name', name);
  if (exactly && firstAvailable?.length) {
    errors.push(invalid(path, undefined, `${ONE_OF}, but multiple fields are set`));
  } else if (exactly) {
    checkRequestDetails(errors, path.child('exactly'), exactly);
  } else if (firstAvailable?.length) {
    const checkChoice = (choice: IDeviceSubRequest, at: Path) => {
      checkLabel(errors, at, 'name', choice.name ?? '');
      checkRequestDetails(errors, at, choice);
    };
    checkList(errors, path.child('firstAvailable'), firstAvailable, CHOICES_MAX, checkChoice, (choice) => choice.name);
  } else {
    errors.push(required(path, ONE_OF));
  }
}

export function requestNamesOf(claim: IDeviceClaim | undefined): RequestNames {
  const requests = claim?.requests ?? [];
  return new Map(requests.map(({ name, firstAvailable = [] }) => [name, firstAvailable.map((choice) => choice.name)]));
}

/** Validates a reference of the form `request` or `request/subrequest`. */
export function checkRequestReference(errors: Errors, path: Path, text: string, names: RequestNames): void {
  const [request = '', choice, ...more] = text.split('/');
  if (more.length > 0) return void errors.push(invalid(path, text, BAD_REFERENCE));
  for (const name of text.split('/')) pushInvalid(errors, path, name, dns1123Label(name));
  const choices = names.get(request);
  if (choices && (choice === undefined || choices.includes(choice))) return;
  errors.push(invalid(path, text, BAD_REFERENCE));
}

export function checkRequestReferences(
  errors: Errors,
  path: Path,
  references: readonly string[] | undefined,
  names: RequestNames,
): void {
  const check = (text: string, at: Path) => checkRequestReference(errors, at, text, names);
  checkList(errors, path, references, CLAIM_ITEMS_MAX, check, itself);
}

function checkConstraint(errors: Errors, path: Path, constraint: IDeviceConstraint, names: RequestNames): void {
  checkRequestReferences(errors, path.child('requests'), constraint.requests, names);
  const field = constraint.matchAttribute === undefined ? 'distinctAttribute' : 'matchAttribute';
  const attribute = constraint[field];
  if (attribute === undefined) {
    const reason = 'exactly one of "matchAttribute" or "distinctAttribute" is required, but multiple fields are set';
    return void errors.push(required(path, reason));
  }
  checkDeviceKey(errors, path.child(field), attribute);
  if (attribute.includes('/')) return;
  const reason = 'a fully qualified name must be a domain and a name separated by a slash';
  errors.push(invalid(path.child(field), attribute, reason));
}

/** Defaults must have been applied. `path` is that of the claim's `devices`. */
export function checkDeviceClaim(errors: Errors, path: Path, claim: IDeviceClaim = {}): void {
  const names = requestNamesOf(claim);
  const checkOne = (request: IDeviceRequest, at: Path) => checkRequest(errors, at, request);
  checkList(errors, path.child('requests'), claim.requests, CLAIM_ITEMS_MAX, checkOne, ({ name }) => name);
  checkList(errors, path.child('constraints'), claim.constraints, CLAIM_ITEMS_MAX, (constraint, at) => {
    checkConstraint(errors, at, constraint, names);
  });
  checkList(errors, path.child('config'), claim.config, CLAIM_ITEMS_MAX, (config: IDeviceClaimConfiguration, at) => {
    checkRequestReferences(errors, at.child('requests'), config.requests, names);
    checkDeviceConfig(errors, at, config);
  });
}
