/**
 * Finds the object's name in the raw bytes of a watch event. The name follows managedFields, in which quotes are
 * escaped.
 */
const START = '"name":"';

export function objectName(line: Buffer): string | undefined {
  const at = line.indexOf(START);
  return at < 0 ? undefined : line.toString('latin1', at + START.length, line.indexOf('"', at + START.length));
}
