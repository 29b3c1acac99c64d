/** Who has which address in the lab, whose networks never meet those of the machine that it runs on. Pure. */

/** Joins all others. */
export const routerAddress = '10.250.0.254';
export const controlPlaneAddress = '10.250.0.253';

/** For Services of type LoadBalancer. */
export const balancerAddresses = '10.250.0.200-10.250.0.219';

/** For a fleet that keeps its store and its API there. */
export const sharedStoreAddress = '10.250.0.100';
export const sharedApiAddress = '10.250.0.101';

/** `number` counts from 1. */
export const machineAddress = (number: number): string => `10.250.0.${number}`;

/** The same machine by IPv6. */
export const address6Of = (address: string): string => `fd00:250::${address.split('.').at(-1)}`;
