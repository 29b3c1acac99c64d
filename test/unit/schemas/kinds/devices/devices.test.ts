import test from 'ava';
import { deviceClass } from '../../../../../schemas/kinds/devices/device-class.js';
import type { KindDefinition } from '../../../../../schemas/kinds/kind.js';
import { resourceClaim } from '../../../../../schemas/kinds/devices/resource-claim.js';
import { resourceClaimTemplate } from '../../../../../schemas/kinds/devices/resource-claim-template.js';
import { resourceSlice } from '../../../../../schemas/kinds/devices/resource-slice.js';
import { textsOf } from '../texts-of.js';

const nowMs = Date.parse('2026-01-01T00:05:00Z');
const times = { creationTimestamp: '2026-01-01T00:00:00Z' };
const metadata = { name: 'gpu', namespace: 'default', ...times };

function made(kind: KindDefinition<object>, object: object): any {
  const copy = structuredClone(object);
  kind.prepareForCreate?.(copy, { nowMs, uuid: () => 'u' });
  kind.applyDefaults(copy);
  return copy;
}

const aClaim = (devices: object) => made(resourceClaim, { metadata, spec: { devices } });
const claims = (devices: object) => textsOf(resourceClaim.validate(aClaim(devices)));
const exactly = { deviceClassName: 'gpu.example.com' };

test('a ResourceClaim request defaults to exactly one device', (t) => {
  const claim = aClaim({ requests: [{ name: 'one', exactly }] });
  t.deepEqual(claim.spec.devices.requests[0].exactly, { ...exactly, allocationMode: 'ExactCount', count: 1 });
  t.deepEqual(textsOf(resourceClaim.validate(claim)), []);
  t.deepEqual(resourceClaim.cells(claim, nowMs), ['gpu', 'pending', '5m']);
});

test('invalid device requests are rejected with the Kubernetes errors', (t) => {
  t.deepEqual(claims({ requests: [{ name: 'a' }, { name: 'a', exactly: { allocationMode: 'All', count: 2 } }] }), [
    'spec.devices.requests[0]: Required value: exactly one of `exactly` or `firstAvailable` is required',
    'spec.devices.requests[1].exactly.deviceClassName: Required value',
    "spec.devices.requests[1].exactly.count: Invalid value: 2: must not be specified when allocationMode is 'All'",
    'spec.devices.requests[1]: Duplicate value: "a"',
  ]);
  const selectors = [{}, { cel: { expression: '' } }];
  const tolerations = [{ operator: 'Exists', value: 'x', effect: 'Never' }];
  t.deepEqual(claims({ requests: [{ name: 'a', exactly: { ...exactly, selectors, tolerations } }] }), [
    'spec.devices.requests[0].exactly.selectors[0].cel: Required value',
    'spec.devices.requests[0].exactly.selectors[1].cel.expression: Required value',
    'spec.devices.requests[0].exactly.tolerations[0].value: Invalid value: "x": must be empty for operator `Exists`',
    'spec.devices.requests[0].exactly.tolerations[0].effect: Unsupported value: "Never": supported values: "NoExecute", "NoSchedule", "None"',
  ]);
  const many = Array.from({ length: 33 }, (_, i) => ({ name: `r${i}`, exactly }));
  t.deepEqual(claims({ requests: many }), ['spec.devices.requests: Too many: 33: must have at most 32 items']);
});

test('constraints and config must refer to existing requests', (t) => {
  const firstAvailable = [{ name: 'big', ...exactly }];
  const constraints = [
    { requests: ['a/big', 'a/small'], matchAttribute: 'gpu.example.com/numa' },
    { requests: ['a'], distinctAttribute: 'numa' },
    {},
  ];
  const reference =
    "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";
  t.deepEqual(claims({ requests: [{ name: 'a', firstAvailable }], constraints, config: [{ requests: ['b'] }] }), [
    `spec.devices.constraints[0].requests[1]: Invalid value: "a/small": ${reference}`,
    'spec.devices.constraints[1].distinctAttribute: Invalid value: "numa": a fully qualified name must be a domain and a name separated by a slash',
    'spec.devices.constraints[2]: Required value: exactly one of "matchAttribute" or "distinctAttribute" is required, but multiple fields are set',
    `spec.devices.config[0].requests[0]: Invalid value: "b": ${reference}`,
    'spec.devices.config[0].opaque: Required value',
  ]);
});

const device = { driver: 'gpu.example.com', pool: 'node-1', device: 'gpu-0' };
const allocation = { devices: { results: [{ request: 'one', ...device }] } };
const consumer = { resource: 'pods', name: 'p', uid: '1' };

function withStatus(previous: any, status: object): { next: any; errors: string[] } {
  const next = { ...previous, spec: {}, status };
  resourceClaim.prepareForStatusUpdate?.(next, previous);
  return { next, errors: textsOf(resourceClaim.validateStatusUpdate?.(next, previous)) };
}

test('an allocation is immutable and required for reservations, and deallocation clears device status', (t) => {
  const claim = aClaim({ requests: [{ name: 'one', exactly }] });
  t.deepEqual(withStatus(claim, { reservedFor: [consumer] }).errors, [
    'status.reservedFor: Forbidden: may not be specified when `allocated` is not set',
  ]);
  const { next, errors } = withStatus(claim, { allocation, reservedFor: [consumer], devices: [device] });
  t.deepEqual(errors, []);
  t.is(resourceClaim.cells(next, nowMs)[1], 'allocated,reserved');
  const other = { devices: { results: [{ request: 'one', ...device, device: 'gpu-1' }] } };
  t.regex(
    withStatus(next, { allocation: other }).errors[0]!,
    /^status.allocation: Invalid value: .*: field is immutable$/,
  );
  t.deepEqual(withStatus(next, { devices: [device] }).next.status, {});
  t.deepEqual(withStatus(claim, { devices: [{ ...device, networkData: { ips: ['1.2.3.4'] } }] }).errors, [
    'status.devices[0]: Invalid value: "gpu.example.com/node-1/gpu-0": must be an allocated device in the claim',
    'status.devices[0].networkData.ips[0]: Invalid value: "1.2.3.4": must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)',
  ]);
});

test('the spec of a ResourceClaim is immutable, and a template cannot set the claim name', (t) => {
  const claim = aClaim({ requests: [{ name: 'one', exactly }] });
  t.regex(
    textsOf(resourceClaim.validateUpdate?.(aClaim({}), claim))[0]!,
    /^spec: Invalid value: .*: field is immutable$/,
  );
  const spec = { metadata: { name: 'x', labels: { a: 'b' } }, spec: { devices: {} } };
  const template = made(resourceClaimTemplate, { metadata, spec });
  t.deepEqual(textsOf(resourceClaimTemplate.validate(template)), ['spec.metadata.name: Forbidden: cannot be set']);
});

test('the config and extendedResourceName of a DeviceClass are validated', (t) => {
  const config = [{ opaque: { driver: 'Gpu.example.com', parameters: [] } }];
  const spec = { config, extendedResourceName: 'cpu' };
  t.deepEqual(textsOf(deviceClass.validate({ metadata: { name: 'gpu', ...times }, spec })), [
    'spec.config[0].opaque.parameters: Invalid value: "<value omitted>": must be a valid JSON object',
    'spec.extendedResourceName: Invalid value: "cpu": must be a valid extended resource name',
  ]);
});

const pool = { name: 'node-1', resourceSliceCount: 1 };
const aSlice = (spec: object) =>
  made(resourceSlice, {
    metadata: { name: 'slice', ...times },
    spec: { driver: 'gpu.example.com', pool, nodeName: 'node-1', ...spec },
  });
const slices = (spec: object) => textsOf(resourceSlice.validate(aSlice(spec)));

test('a ResourceSlice needs a pool and exactly one node selection, and its taints get timeAdded', (t) => {
  const taints = [{ key: 'broken', effect: 'NoSchedule' }];
  const attributes = { model: { string: 'x' }, sizes: { ints: [1] } };
  const slice = aSlice({ devices: [{ name: 'gpu-0', taints, attributes }] });
  t.is(slice.spec.devices[0].taints[0].timeAdded, '2026-01-01T00:05:00Z');
  t.deepEqual(textsOf(resourceSlice.validate(slice)), [
    'spec.devices[0].attributes[sizes]: Invalid value: "": exactly one value must be specified',
  ]);
  t.deepEqual(resourceSlice.cells(slice, nowMs), ['slice', 'node-1', 'gpu.example.com', 'node-1', '5m']);
  t.deepEqual(slices({ allNodes: true, pool: {} }), [
    'spec.pool.name: Required value',
    'spec.pool.resourceSliceCount: Invalid value: 0: must be greater than zero',
    'spec: Invalid value: "{`nodeName`, `allNodes`}": exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required, but multiple fields are set',
  ]);
  t.is(slices({ nodeName: undefined, perDeviceNodeSelection: true, devices: [{ name: 'a' }] }).length, 1);
});

test('the requestPolicy of a shared capacity is validated', (t) => {
  const of = (requestPolicy: object, allowMultipleAllocations = true) =>
    slices({
      devices: [{ name: 'a', allowMultipleAllocations, capacity: { memory: { value: '8Gi', requestPolicy } } }],
    }).map((text) => text.slice('spec.devices[0].capacity[memory].requestPolicy'.length));
  t.deepEqual(of({ default: '1Gi', validRange: { min: '1Gi', step: '1Gi', max: '4Gi' } }), []);
  t.deepEqual(of({ default: '250m', validValues: ['250m', '500m'] }), []);
  t.is(of({ default: '300m', validRange: { min: '250m', step: '250m' } }).length, 1);
  t.deepEqual(of({ default: '1', validRange: { min: '1', step: '0' } }), [
    '.validRange.step: Invalid value: "0": must be greater than zero',
  ]);
  t.deepEqual(of({}, false), [': Forbidden: allowMultipleAllocations must be true']);
  t.deepEqual(of({ default: '3Gi', validValues: ['2Gi', '1Gi', '16Gi'] }), [
    '.validValues[1]: Invalid value: "1Gi": values must be sorted in ascending order',
    '.validValues[2]: Invalid value: "16Gi": option is larger than capacity value: 8Gi',
    '.validValues: Invalid value: "3Gi": default value is not valid according to the requestPolicy',
  ]);
  t.deepEqual(of({ default: '1500Mi', validRange: { min: '1Gi', step: '1Gi' } }), [
    '.validRange.step: Invalid value: "1500Mi": value is not a multiple of a given step (1Gi) from (1Gi)',
  ]);
});

test('the driver of a ResourceSlice is immutable, and an uppercase name causes a warning', (t) => {
  const errors = textsOf(resourceSlice.validateUpdate?.(aSlice({ driver: 'other.example.com' }), aSlice({})));
  t.deepEqual(errors, ['spec.driver: Invalid value: "other.example.com": field is immutable']);
  t.deepEqual(resourceSlice.warningsOf?.(aSlice({ driver: 'GPU.example.com' })), [
    'spec.driver: driver names should be lowercase; "GPU.example.com" contains uppercase characters',
  ]);
});
