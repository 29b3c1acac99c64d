/** `empty-resolver.js ADDRESS` is a DNS server for which no name exists. It stands in for the internet's. */
import { DNS_PORT, DnsServer } from '../../../../node-agent/dns/dns-server.js';
import { flagBits, HEADER_BYTES, responseCodes } from '../../../../node-agent/dns/message-format.js';

const FLAGS = flagBits.response | flagBits.recursionDesired | flagBits.recursionAvailable | responseCodes.nameError;

await DnsServer.start(process.argv[2]!, DNS_PORT, async (query) => {
  if (query.length < HEADER_BYTES) return undefined;
  const answer = Buffer.from(query);
  answer.writeUInt16BE(FLAGS, 2);
  return answer;
});
