/** The extension of a kubeconfig's cluster whose `urls` lists all servers of that cluster. kubectl ignores it. */
export const SERVERS_EXTENSION = 'troupe.dev/servers';
