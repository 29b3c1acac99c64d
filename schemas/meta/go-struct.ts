/**
 * Describes one of Kubernetes' internal Go types, which have no JSON names: its fields in order, with their zero
 * values. A pointer to another struct is written as that struct in a one-element list.
 */
export interface GoStruct {
  readonly [field: string]: '' | 0 | null | readonly [GoStruct];
}

/** `SELinuxOptions` → `seLinuxOptions`. */
const jsonName = (field: string) => field.replace(/^[A-Z]+(?=[A-Z][a-z])|^[A-Z]/, (head) => head.toLowerCase());

/**
 * Converts a value for messages in which Kubernetes prints the whole internal struct:
 * `{"Type":"","LocalhostProfile":"x"}`.
 */
export function asGoStruct(value: Readonly<Record<string, any>>, type: GoStruct): object {
  const fields = Object.entries(type).map(([field, zero]) => {
    const own: unknown = value[jsonName(field)];
    if (typeof zero !== 'object' || zero === null) return [field, own ?? zero];
    return [field, own ? asGoStruct(own, zero[0]) : null];
  });
  return Object.fromEntries(fields);
}
