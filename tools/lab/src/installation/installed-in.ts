/**
 * Returns the folder in whose `node_modules` the toy store package is installed, or undefined in a Git checkout.
 *
 * @param file any file of that package, with symbolic links resolved
 */
export function installedIn(file: string): string | undefined {
  const [folder = '', ...further] = file.split(/[\\/]node_modules[\\/]/);
  return further.length === 0 ? undefined : folder;
}
