export { type PlayerOptions, type ServedPlayer, servePlayer } from './serve-player.js';
