/** Two nodes that are in no Site reboot without their control plane. */
import { rebootShopOffline } from '../offline-shop.js';

export const scenario = rebootShopOffline(undefined);
