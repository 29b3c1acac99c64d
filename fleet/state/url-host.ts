export const hostIn = (address: string): string => (address.includes(':') ? `[${address}]` : address);
