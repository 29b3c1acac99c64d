/** The files that housekeeping stores in the agent's data directory. */
export const pulledImagesFile = 'pulled-images.json';

/** Holds the links to container logs when `/var/log` cannot be used. */
export const logsDirectory = 'container-logs';
