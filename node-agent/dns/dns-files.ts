/** The files that a node's DNS server stores in the data directory. */
import path from 'node:path';

const address = 'dns-address';
const records = 'dns-records.json';

export const dnsFiles: readonly string[] = [address, records];

export const addressFile = (dataFolder: string): string => path.join(dataFolder, address);

export const recordsFile = (dataFolder: string): string => path.join(dataFolder, records);
