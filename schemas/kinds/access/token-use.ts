/** The Kubernetes labels that record the day on which a service account token Secret was last used. */
import { formatTime } from '../../meta/time.js';

export const TOKEN_SECRET = 'kubernetes.io/service-account-token';
export const LAST_USED = 'kubernetes.io/legacy-token-last-used';
/** A token is rejected while its Secret has this label. Removing the label makes it valid again. */
export const INVALID_SINCE = 'kubernetes.io/legacy-token-invalid-since';

/** Formats a UTC date such as `2026-01-31`. These dates can be compared as strings. */
export const dayOf = (epochMs: number): string => formatTime(epochMs).slice(0, 10);
