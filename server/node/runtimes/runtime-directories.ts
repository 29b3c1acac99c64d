/** The directories that CRI runtimes add to a data directory. */

/** The images, containers and CNI plug-in of the containerd that Troupe runs. */
export const containerdDirectory = 'containerd';
/** The containers' logs, and mount points for images. */
export const criDirectory = 'cri';
