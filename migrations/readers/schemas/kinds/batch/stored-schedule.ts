import { parseSchedule, type Schedule } from '../../../../../schemas/kinds/batch/cron-schedule.js';

/**
 * Parses the schedule of a stored CronJob. Earlier versions treated U+FEFF as white space, and those CronJobs must keep
 * running.
 */
export const parseStoredSchedule = (text: string): Schedule | string => parseSchedule(text.replaceAll('\ufeff', ' '));
