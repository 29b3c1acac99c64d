/** The files that a node's DNS server stores in the data directory. */
import path from 'node:path';

const address = 'dns-address';
const records = 'dns-records.json';

export const dnsFiles: readonly string[] = [address, records];

export const addressFile = (dataDirectory: string): string => path.join(dataDirectory, address);

export const recordsFile = (dataDirectory: string): string => path.join(dataDirectory, records);
