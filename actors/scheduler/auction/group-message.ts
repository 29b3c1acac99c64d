/** Status messages for a pod group that cannot be scheduled. */
import type { Decline } from '../../../schemas/messages/auction.js';
import type { PodGroup } from '../facts/pod-group.js';
import { declineMessage } from './decline-message.js';

export const groupIncompleteMessage = ({ key, min }: PodGroup, pods: number): string =>
  `pod group ${key} needs ${min} pods and has ${pods}`;

export const groupUnschedulableMessage = ({ key, min }: PodGroup, placedCount: number, decline: Decline): string =>
  `${declineMessage(decline, '')} pod group ${key} needs room for ${min} pods, but there is room for only ${placedCount}`;
