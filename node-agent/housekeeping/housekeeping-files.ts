/** The files that housekeeping stores in the agent's data directory. */
export const pulledImagesFile = 'pulled-images.json';

/** Holds container logs for collectors when `/var/log` cannot be used. */
export const logsDirectory = 'container-logs';

export const logArchiveDirectory = 'log-archive';

export const sinkCursorsFile = 'log-sinks.json';

/** The usage history's directory in the data directory. */
export const historyDirectory = 'history';
