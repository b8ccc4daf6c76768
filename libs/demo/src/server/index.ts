export { servePlayer } from './serve-player.js';
