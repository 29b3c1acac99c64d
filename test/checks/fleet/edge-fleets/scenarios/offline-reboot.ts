/** Two nodes of a Site reboot without their control plane. */
import { rebootShopOffline } from '../offline-shop.js';

export const scenario = rebootShopOffline('shop');
