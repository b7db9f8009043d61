// Replaces the library's own declarations, which need those of Node.js.
export const TextDecoder: typeof globalThis.TextDecoder;
