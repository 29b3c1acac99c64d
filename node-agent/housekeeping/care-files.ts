/** What the machine's care keeps in the agent's data folder. */
export const pulledImagesFile = 'pulled-images.json';

/** Links to logs, where `/var/log` isn't ours. */
export const logsFolder = 'container-logs';
