export { offsetAt } from '../../go/zone-offset.js';
