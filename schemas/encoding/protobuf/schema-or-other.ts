/** Decodes the wrapper messages JSONSchemaPropsOrArray, …OrBool and …OrStringArray to their JSON values. */
import { wire, WireError, type WireReader } from './wire-reader.js';

/**
 * The field's `name` determines which of the three it is. `readSchema` reads a JSONSchemaProps into an existing object.
 */
export function readSchemaOrOther(reader: WireReader, name: string, readSchema: (before: object) => object): unknown {
  const isOrBool = name.startsWith('additional');
  const schemaNumber = isOrBool ? 2 : 1;
  let schema: object | undefined;
  let list: unknown[] | undefined;
  let allows = false;
  reader.within(() => {
    while (!reader.isAtEnd) {
      const { number, type } = reader.tag('JSONSchemaProps');
      if (number > 2) {
        reader.skip(type);
        continue;
      }
      const isBool = isOrBool && number === 1;
      if (type !== (isBool ? wire.varint : wire.bytes))
        throw new WireError(`proto: wrong wireType = ${type} for field Schema`);
      if (isBool) allows = reader.boolean();
      else if (number === schemaNumber) schema = readSchema(schema ?? {});
      else (list ??= []).push(name === 'items' ? readSchema({}) : reader.string());
    }
  });
  return list ?? schema ?? (isOrBool ? allows : undefined);
}
