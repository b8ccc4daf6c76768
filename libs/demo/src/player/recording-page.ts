import { byId, showText } from '../picture/page-elements.js';
import { readRecording, recordingLimits } from '../recording/index.js';
import { serverGone, showNotice } from './notices.js';
import type { Player } from './player.js';

/**
 * The most bytes to read from a recording file. A character takes at most three bytes, so a file that is truncated here
 * still has more than `lengthMax` characters, and `readRecording` reports that it has skipped the rest.
 */
const bytesMax = 3 * (recordingLimits.lengthMax + 1);

/** Plays files that are chosen or dropped. They are read in the browser and never uploaded. */
export function offerFiles(player: Player): void {
  const input = byId<HTMLInputElement>('file');
  const open = (file: File | undefined): void => {
    void file
      ?.slice(0, bytesMax)
      .text()
      .then(
        (text) => play(player, { name: file.name, text }),
        (error: unknown) =>
          showNotice('bad', [`${file.name} cannot be read. Choose a file that --record wrote.`, String(error)]),
      );
  };
  byId('open').addEventListener('click', () => input.click());
  input.addEventListener('change', () => {
    open(input.files?.[0]);
    // Resetting the input lets the user choose the same file again.
    input.value = '';
  });
  addEventListener('dragover', (event) => event.preventDefault());
  addEventListener('drop', (event) => {
    event.preventDefault();
    open(event.dataTransfer?.files[0]);
  });
}

/** Plays the recording that the server was started with, if any. */
export async function playServed(player: Player): Promise<void> {
  const response = await fetch('recorded', { cache: 'no-store' }).catch(() => undefined);
  if (response === undefined) showNotice('bad', [serverGone]);
  else if (response.status === 200) play(player, { name: 'The recording', text: await response.text() });
}

function play(player: Player, { name, text }: { readonly name: string; readonly text: string }): void {
  const { recording, problems } = readRecording(text);
  showText(byId('recording-title'), recording?.title || 'Play a recording');
  showText(byId('command'), recording?.command ?? '');
  byId('again').hidden = recording?.command === undefined;
  byId('how').hidden = recording !== undefined;
  if (recording === undefined) {
    player.close();
    showNotice('bad', [`${name} cannot be played.`, ...problems]);
    return;
  }
  showNotice('warn', problems.length === 0 ? [] : [`${name} has problems. The usable part is played.`, ...problems]);
  player.open([{ heading: recording.world === 'live' ? 'A live run' : 'A simulated run', recording }]);
  byId('recording-title').focus();
}
