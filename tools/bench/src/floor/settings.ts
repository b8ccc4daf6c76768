type Setting = 'LOG_FILE' | 'CATALOG_URL' | 'LEADER_URL' | 'FOLLOWER_URLS';

export function setting(name: Setting): string {
  const value = process.env[name];
  if (value === undefined) throw new Error(`${name} is not set. Start the floor with "npm run bench -- orders".`);
  return value;
}
