/** Release 0.2.0 could append ` after PREVIOUS_NODE` to the announcing node, in conditions and in saved feeds. */
export const readAnnouncerName = (announcer: string): string => announcer.split(' ')[0]!;
