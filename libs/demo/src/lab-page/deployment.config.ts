import { withoutSettingsFiles } from '@toystore/service/settings';

/** What has started the frontend, which determines whether the page's buttons can reach a lab, and how. */
export type Deployment = 'lab' | 'lab-in-container' | 'containers' | 'services';

export function currentDeployment(env: NodeJS.ProcessEnv = process.env): Deployment {
  const isStartedByLab = env['TOYSTORE_SETTINGS_FILES'] === withoutSettingsFiles.TOYSTORE_SETTINGS_FILES;
  if (env['TOYSTORE_IMAGE'] === undefined) return isStartedByLab ? 'lab' : 'services';
  return isStartedByLab ? 'lab-in-container' : 'containers';
}
