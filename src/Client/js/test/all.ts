// One process runs all tests, since starting each would cost more than most of them.
export * from './chats.js';
export * from './clocks.js';
export * from './devices.js';
export * from './faults.js';
export * from './file-store.js';
export * from './graphs.js';
export * from './properties.js';
export * from './vectors.js';
