/** The IP addresses in the lab. Its networks are isolated from those of the host. */

/** The address of the bridge that connects all machines. */
export const routerAddress = '10.250.0.254';
export const controlPlaneAddress = '10.250.0.253';

/** For Services of type LoadBalancer. */
export const balancerAddresses = '10.250.0.200-10.250.0.219';

/** The virtual IPs of a fleet's store and API. */
export const sharedStoreAddress = '10.250.0.100';
export const sharedApiAddress = '10.250.0.101';

/** `number` starts at 1. */
export const machineAddress = (number: number): string => `10.250.0.${number}`;

/** Returns the IPv6 address of the machine with this IPv4 address. */
export const address6Of = (address: string): string => `fd00:250::${address.split('.').at(-1)}`;
