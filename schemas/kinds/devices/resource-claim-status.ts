/** Validates a ResourceClaim's status: the allocation, the reservations, and the device status that drivers report. */
import type {
  IAllocatedDeviceStatus,
  IAllocationResult,
  IDeviceAllocationConfiguration,
  IDeviceRequestAllocationResult,
  INetworkDeviceData,
  IResourceClaimConsumerReference,
  IResourceClaimStatus,
} from '../../api/resource-v1.js';
import type { FieldError } from '../../errors.js';
import { validateConditions } from '../../meta/condition-validation.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { forbidden, IMMUTABLE, invalid, tooLong, tooMany } from '../../meta/field-errors.js';
import type { KubeObject } from '../../meta/object.js';
import { ratcheted } from '../ratcheting.js';
import { CLAIM_ITEMS_MAX, checkRequestReference, checkRequestReferences, type RequestNames } from './device-claim.js';
import {
  checkBindingConditions,
  checkDeviceConfig,
  checkDriverName,
  checkList,
  checkPoolName,
  checkRawObject,
  itself,
} from './device-rules.js';
import { interfaceAddress } from '../networking/ip-rules.js';
import { checkEnum, checkLabel, checkRequired, type Errors } from '../pod/pod-field-rules.js';
import { type Path, STATUS } from '../pod/pod-path.js';
import { checkNodeSelector } from '../pod/pod-scheduling.js';

type Claim = KubeObject & { status?: IResourceClaimStatus };
type DeviceId = { driver: string; pool: string; device: string; shareID?: string };

export const CONSUMERS_MAX = 256;
const CONDITIONS_MAX = 8;
const DATA_BYTES_MAX = 10 * 1024;
const ADDRESSES_MAX = 16;
const INTERFACE_BYTES_MAX = 256;
const HARDWARE_ADDRESS_BYTES_MAX = 128;
const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/;
const BAD_UID =
  'uid must be in RFC 4122 normalized form, `xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx` with lowercase hexadecimal characters';

/** Identifies an allocated device, or a share of one. */
export const deviceIdOf = ({ driver, pool, device, shareID }: DeviceId): string =>
  `${driver}/${pool}/${device}${shareID ? `/${shareID}` : ''}`;

function checkDeviceId(errors: Errors, path: Path, id: DeviceId): void {
  checkDriverName(errors, path.child('driver'), id.driver);
  checkPoolName(errors, path.child('pool'), id.pool);
  checkLabel(errors, path, 'device', id.device ?? '');
}

function checkShare(errors: Errors, path: Path, { shareID }: DeviceId): void {
  if (shareID !== undefined && !UUID.test(shareID)) errors.push(invalid(path.child('shareID'), shareID, BAD_UID));
}

function checkConsumer(errors: Errors, path: Path, consumer: IResourceClaimConsumerReference): void {
  for (const field of ['resource', 'name', 'uid'] as const) checkRequired(errors, path, field, consumer[field]);
}

function checkNetwork(errors: Errors, path: Path, data: INetworkDeviceData): void {
  const { interfaceName = '', hardwareAddress = '', ips } = data;
  if (Buffer.byteLength(interfaceName) > INTERFACE_BYTES_MAX) {
    errors.push(tooLong(path.child('interfaceName'), '', INTERFACE_BYTES_MAX));
  }
  if (Buffer.byteLength(hardwareAddress) > HARDWARE_ADDRESS_BYTES_MAX) {
    errors.push(tooLong(path.child('hardwareAddress'), '', HARDWARE_ADDRESS_BYTES_MAX));
  }
  const checkAddress = (address: string, at: Path) => {
    for (const reason of interfaceAddress(address)) errors.push(ratcheted(invalid(at, address, reason)));
  };
  checkList(errors, path.child('ips'), ips, ADDRESSES_MAX, checkAddress, itself);
}

function checkReport(errors: Errors, path: Path, report: IAllocatedDeviceStatus, allocated: readonly string[]): void {
  const { conditions = [], data, networkData } = report;
  checkDeviceId(errors, path, report);
  checkShare(errors, path, report);
  const id = deviceIdOf(report);
  if (!allocated.includes(id)) errors.push(invalid(path, id, 'must be an allocated device in the claim'));
  if (conditions.length > CONDITIONS_MAX) {
    errors.push(tooMany(path.child('conditions'), conditions.length, CONDITIONS_MAX));
  }
  errors.push(...validateConditions(conditions, String(path.child('conditions'))));
  if (data !== undefined) checkRawObject(errors, path.child('data'), data, DATA_BYTES_MAX);
  if (networkData) checkNetwork(errors, path.child('networkData'), networkData);
}

function checkResult(errors: Errors, path: Path, result: IDeviceRequestAllocationResult, names: RequestNames): void {
  checkRequestReference(errors, path.child('request'), result.request ?? '', names);
  checkDeviceId(errors, path, result);
  checkBindingConditions(errors, path, result);
  checkShare(errors, path, result);
}

function checkAllocation(errors: Errors, path: Path, allocation: IAllocationResult, names: RequestNames): void {
  const { devices = {}, nodeSelector } = allocation;
  const at = path.child('devices');
  checkList(errors, at.child('results'), devices.results, CLAIM_ITEMS_MAX, (result, itemPath) => {
    checkResult(errors, itemPath, result, names);
  });
  const checkConfig = (config: IDeviceAllocationConfiguration, itemPath: Path) => {
    checkEnum(errors, itemPath, 'source', config.source, ['FromClaim', 'FromClass']);
    checkRequestReferences(errors, itemPath.child('requests'), config.requests, names);
    checkDeviceConfig(errors, itemPath, config);
  };
  // The list has the configurations of both the class and the claim.
  checkList(errors, at.child('config'), devices.config, 2 * CLAIM_ITEMS_MAX, checkConfig);
  if (nodeSelector) checkNodeSelector(errors, path.child('nodeSelector'), nodeSelector);
}

function checkReservations(errors: Errors, next: Claim, previous: Claim): void {
  const { reservedFor = [], allocation } = next.status ?? {};
  const path = STATUS.child('reservedFor');
  if (reservedFor.length === 0) return;
  if (!allocation) {
    errors.push(forbidden(path, 'may not be specified when `allocated` is not set'));
  } else if (next.metadata.deletionTimestamp) {
    const before = previous.status?.reservedFor ?? [];
    if (reservedFor.every((consumer) => before.some((other) => deepEqual(consumer, other)))) return;
    const reason = 'new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set';
    errors.push(forbidden(path, reason));
  }
}

/** `names` are the claim's request names. An allocation is immutable; it can only be removed and created again. */
export function checkClaimStatus(next: Claim, previous: Claim, names: RequestNames): FieldError[] {
  const errors: Errors = [];
  const { reservedFor, devices, allocation } = next.status ?? {};
  const checkOne = (consumer: IResourceClaimConsumerReference, at: Path) => checkConsumer(errors, at, consumer);
  checkList(errors, STATUS.child('reservedFor'), reservedFor, CONSUMERS_MAX, checkOne, ({ uid }) => uid);
  const allocated = (allocation?.devices?.results ?? []).map(deviceIdOf);
  const checkDevice = (report: IAllocatedDeviceStatus, at: Path) => checkReport(errors, at, report, allocated);
  checkList(errors, STATUS.child('devices'), devices, Number.POSITIVE_INFINITY, checkDevice, deviceIdOf);
  checkReservations(errors, next, previous);
  const before = previous.status?.allocation;
  const path = STATUS.child('allocation');
  if (allocation && !before) checkAllocation(errors, path, allocation, names);
  else if (allocation && !deepEqual(allocation, before)) errors.push(invalid(path, allocation, IMMUTABLE));
  return errors;
}
