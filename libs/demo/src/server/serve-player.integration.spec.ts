import { get } from 'node:http';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type ServedPlayer, servePlayer } from './serve-player.js';

describe('the HTTP server of the standalone replay player', () => {
  let player: ServedPlayer;
  beforeAll(async () => {
    const none = () => Promise.reject(new Error('There are no rules here.'));
    player = await servePlayer({ recording: 'text', rules: { list: none, lesson: none } });
  });
  afterAll(() => player.close());

  it.each([
    ['play', 'localhost', 200],
    ['recorded', '127.0.0.1', 200],
    ['recording/read-recording.js', 'localhost', 200],
    ['player/..%2f..%2fpackage.json', 'localhost', 404],
    ['recorded', 'another.invalid', 403],
  ])(
    "serves only the player's own files, and only for a local Host header (path %s, Host %s: status %d)",
    async (path, host, status) => {
      const responded = new Promise((resolve, reject) => {
        get(new URL(path, player.url), { headers: { host } }, (response) => resolve(response.resume().statusCode)).on(
          'error',
          reject,
        );
      });

      expect(await responded).toBe(status);
    },
  );
});
