// Copies exec.cmd to a folder that npm puts on the PATH of its scripts. cmd.exe does not search the working directory
// when NoDefaultCurrentDirectoryInExePath is set. Other shells ignore the file.
import { cpSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../..');
cpSync(join(root, 'exec.cmd'), join(root, 'node_modules/.bin/exec.cmd'));
