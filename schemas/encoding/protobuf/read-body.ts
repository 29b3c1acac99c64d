/**
 * Decodes `application/vnd.kubernetes.protobuf` request bodies to the value that the same Go object would have as JSON.
 */
import { checkValueCount } from '../../json/body-size.js';
import { cannotBeHandled, unrecognized } from '../body-errors.js';
import type { BodyType } from '../body-type.js';
import type { BodyValue } from '../media-types.js';
import { withTypeMeta } from '../type-meta.js';
import { readMessage } from './message-plan.js';
import { wire, WireError, WireReader } from './wire-reader.js';

/** The prefix of every such body: `k8s` and a zero byte. */
const magic = [0x6b, 0x38, 0x73, 0];
const noBytes = new Uint8Array(0);

/** runtime.Unknown, the message that wraps the object. */
interface Envelope {
  readonly typeMeta: { apiVersion?: string; kind?: string };
  readonly raw: Uint8Array;
}

/** `hasMessage` must be true for the type. Throws BadRequestError for a malformed body or one of another type. */
export function readProtobuf(bytes: Uint8Array, type: BodyType): BodyValue {
  const { typeMeta, raw } = envelopeOf(bytes, type);
  const object = withTypeMeta({ ...typeMeta }, type); // Checked first: another kind's fields would be misread.
  try {
    let fields = 0;
    // A map's entry takes three fields, and Go also sends empty ones.
    const reader = new WireReader(raw, () => checkValueCount(++fields / 3));
    return { value: readMessage(reader, type.schema, object), duplicates: [] };
  } catch (error) {
    if (error instanceof WireError) throw cannotBeHandled(object, type, error.message);
    // Some types are recursive.
    if (error instanceof RangeError) throw cannotBeHandled(object, type, 'exceeded max depth');
    throw error;
  }
}

function envelopeOf(bytes: Uint8Array, type: BodyType): Envelope {
  if (bytes.length === 0) throw unrecognized(bytes, type, 'empty data');
  if (magic.some((byte, index) => bytes[index] !== byte))
    throw unrecognized(
      bytes,
      type,
      `provided data does not appear to be a protobuf message, expected prefix [${magic.join(' ')}]`,
    );
  if (bytes.length === magic.length) throw unrecognized(bytes, type, 'empty body');
  try {
    return readEnvelope(new WireReader(bytes.subarray(magic.length)));
  } catch (error) {
    if (error instanceof WireError) throw unrecognized(bytes, type, error.message);
    throw error;
  }
}

function readEnvelope(reader: WireReader): Envelope {
  const typeMeta: Envelope['typeMeta'] = {};
  let raw = noBytes;
  while (!reader.isAtEnd) {
    const { number, type } = reader.tag('Unknown');
    if ((number === 1 || number === 2) && type !== wire.bytes)
      throw new WireError(`proto: wrong wireType = ${type} for field ${number === 1 ? 'TypeMeta' : 'Raw'}`);
    if (number === 1) reader.within(() => readTypeMeta(reader, typeMeta));
    else if (number === 2) raw = reader.bytes() as typeof noBytes;
    else reader.skip(type);
  }
  return { typeMeta, raw };
}

/** Empty values are treated as absent. */
function readTypeMeta(reader: WireReader, into: Envelope['typeMeta']): void {
  while (!reader.isAtEnd) {
    const { number, type } = reader.tag('TypeMeta');
    if (number > 2) reader.skip(type);
    else if (type !== wire.bytes)
      throw new WireError(`proto: wrong wireType = ${type} for field ${number === 1 ? 'APIVersion' : 'Kind'}`);
    else into[number === 1 ? 'apiVersion' : 'kind'] = reader.string() || undefined;
  }
}
