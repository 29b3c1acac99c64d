/** The process of machine-writer.ts. Its arguments are a kubeconfig and a prefix. Each message asks for a report. */
import { ClusterClient } from '../../../../client/cluster-client.js';
import { eventually } from '../../../harness/deadlines.js';
import { Writer } from '../lifecycle/writer.js';

const [kubeconfig = '', prefix] = process.argv.slice(2);
const writer = new Writer(await ClusterClient.connect({ kubeconfig }, { retry: 'never' }), prefix);
process.on('message', () => void eventually(async () => void process.send!(await writer.look())));
process.on('disconnect', () => process.exit());
process.send!('started');
