import { unobtainable } from '../unobtainable.js';

export const scenario = unobtainable('its operator, io.strimzi:cluster-operator, was not found on Maven Central');
