import { execFile, spawnSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from '@jest/globals';
import { startLab } from '../lab-up.js';
import { namedBlock } from '../named-block.js';

const workspace = join(import.meta.dirname, '../../../../');
const env = { ...process.env, POWERSHELL_TELEMETRY_OPTOUT: '1', POWERSHELL_UPDATECHECK: 'Off', NO_COLOR: '1' };
const hasPowerShell = spawnSync('pwsh', ['--version'], { env }).status === 0;
if (!hasPowerShell) console.warn('The PowerShell commands of the manual are not tested: pwsh is not on the PATH.');

(hasPowerShell ? describe : describe.skip)('the PowerShell form of the tour in the README', () => {
  it('places orders before and after the leader is killed, and verifies them', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'toystore-powershell-'));
    const up = await startLab(dataDir);
    try {
      const script = namedBlock('powershell-tour')
        .replaceAll('http://127.0.0.1:8080', up.url)
        .replaceAll(/^Invoke-RestMethod .+/gm, '$& | ConvertTo-Json -Compress')
        .replaceAll(/^npm\.cmd run (.+)/gm, `npm run --silent $1 --data-dir '${dataDir}'`);
      const stopOnErrors = "$ErrorActionPreference = 'Stop'; $PSNativeCommandUseErrorActionPreference = $true";

      const { stdout } = await promisify(execFile)('pwsh', ['-NoProfile', '-Command', `${stopOnErrors}\n${script}`], {
        cwd: workspace,
        env,
      });

      expect(stdout).toMatch(/"order_number":0.*"order_number":1.*"cost":77\.97.*Every invariant holds: 2 orders/s);
    } finally {
      await up.end('SIGINT');
      await rm(dataDir, { recursive: true, force: true });
    }
  }, 300_000);
});
