/** Annotations of NodeMetrics, whose `usage` has no place for free space. */
export const DISK_AVAILABLE = 'metrics.troupe.dev/disk-available-bytes';
export const DISK_CAPACITY = 'metrics.troupe.dev/disk-capacity-bytes';
