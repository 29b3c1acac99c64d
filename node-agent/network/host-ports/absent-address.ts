import { createSocket } from 'node:dgram';

/**
 * Whether the kernel refuses to bind to the address. The list of interfaces would not do, because it omits those without
 * a carrier, such as an idle bridge, and most of 127.0.0.0/8. Sends nothing.
 */
export function isAbsentAddress(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket(address.includes(':') ? 'udp6' : 'udp4');
    const finish = (error?: NodeJS.ErrnoException): void => {
      socket.close();
      resolve(error?.code === 'EADDRNOTAVAIL');
    };
    socket.once('error', finish);
    socket.bind({ address, port: 0, exclusive: true }, () => finish());
  });
}
