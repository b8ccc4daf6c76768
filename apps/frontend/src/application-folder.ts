/** This module lies one level below the application's folder, as source (`src/`) and as built (`dist/`). */
export const applicationFolder = new URL('../', import.meta.url);
