/** The port to addresses with an owner and an end: the kernel takes them back by itself from a machine whose keeper is gone, frozen or cut off. */

export type AddressName = 'store' | 'api';

export interface HeldAddresses {
  /** This machine has the address for another `keeperTimes.addressLifeMs`. Does nothing where that would begin after `untilMs` of the clock's monotonic time, and says whether it was done. */
  renew(name: AddressName, untilMs: number): Promise<boolean>;
  /** Resolves when this machine doesn't have it. */
  giveBack(name: AddressName): Promise<void>;
}
