/** A node has this condition only while its kernel cannot enforce some requests or limits. The message has the fix. */
export const LIMITS_CONDITION = 'ResourceLimitsUnenforced';
