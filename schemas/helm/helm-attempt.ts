/**
 * Identifies one run of Helm, so that its writes can be fenced. The ID is the UID of the release's lock. It travels in
 * the user's extra attributes, then in each write, which is committed only while the attempt's guard is absent.
 */
import type { Guard } from '../messages/resource.js';
import { HELM_GROUP } from './helm-chart.js';

/** The key of the extra attribute. As a label of a revision, it holds the number that the controller's Helm gave it. */
export const HELM_ATTEMPT = `${HELM_GROUP}/attempt`;

/** The UID under which NamespaceGuards closes an attempt. */
export const attemptGuardUid = (attempt: string): string => `helm/${attempt}`;

export const attemptGuard = (attempt: string): Guard => ({ name: `closed/${attemptGuardUid(attempt)}`, value: null });

export const isAttemptGuard = ({ name }: Guard): boolean => name.startsWith(attemptGuard('').name);
