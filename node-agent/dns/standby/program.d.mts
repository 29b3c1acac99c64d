/** standby-main.ts with its imports, as one script. The build generates this module (bundle.mjs). */
export const program: string;
